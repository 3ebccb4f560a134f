"""Folders in the format of a backup, with arbitrary content."""

from services.backups.atomic_folder import AtomicFolderWriter
from services.backups.manifest import LogSummary, Manifest


def write_small_backup(
    folder,
    files,
    origin="thidua.test/p0",
    made="2026-11-24T19:00:00.000Z",
    position=1,
    sealed=1,
    root="0" * 64,
):
    """Write *files*, a mapping of paths to contents, with a manifest; return the manifest and its hash."""
    with AtomicFolderWriter(folder) as draft:
        for path, content in files.items():
            draft.write(path, content)
        manifest = Manifest(
            origin=origin,
            made=made,
            release="0.3.0",
            log=LogSummary(position=position, sealed=sealed, root=root, checkpoint="", final=True),
            figures=None,
            waiting=0,
            evidence=None,
            absent=[],
            files=draft.files,
        )
        return manifest, draft.finish(manifest)
