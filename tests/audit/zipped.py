"""ZIP files of an archive, as the site serves them and as Windows packs them again."""

from zipfile import ZIP_DEFLATED, ZipFile

from services.archive.snapshot import ArchiveSnapshot


def served_zip(folder, path):
    """Write the site's download of the archive in *folder* to *path*."""
    path.write_bytes(b"".join(ArchiveSnapshot(folder).stream_zip()))
    return path


def repacked_zip(folder, path):
    """Pack *folder* with an enclosing folder, backslashes, folder entries and a file that Explorer adds."""
    with ZipFile(path, "w", ZIP_DEFLATED) as packed:
        packed.writestr("Hồ sơ\\archive\\checkpoints\\desktop.ini", "[.ShellClassInfo]\r\n")
        for file in sorted(folder.rglob("*"), reverse=True):
            name = "\\".join(("Hồ sơ", "archive", *file.relative_to(folder).parts))
            packed.writestr(*((name, file.read_bytes()) if file.is_file() else (f"{name}\\", b"")))
    return path
