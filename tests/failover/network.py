"""A private network of hosts, each a network namespace on one bridge."""

import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

UNSHARE = (
    *("unshare", "--map-root-user", "--net", "--mount", "--pid", "--mount-proc"),
    *("--fork", "--kill-child"),
)
"""The command prefix under which the suite runs. It has no route to the machine's network, and leaves no process behind."""
OUTSIDE = "10.77.0.254"
"""The bridge's own address, which the publishers and the S3 server use."""
_BRIDGE = "bridge0"


def unavailable_reason() -> str | None:
    """Return why this machine cannot create the network, or ``None`` if it can."""
    script = (
        "mount -t tmpfs tmpfs /run && ip netns add probe && ip link add name bridge0 type bridge"
        " && ip link add name probe type veth && iptables -A INPUT -p tcp --dport 1 -j DROP"
    )
    result = subprocess.run(
        [*UNSHARE, "sh", "-c", script], capture_output=True, text=True, check=False
    )
    return f"exit code {result.returncode}: {result.stderr.strip()}" if result.returncode else None


def create_bridge() -> None:
    """Create the bridge in the suite's own, still empty network namespace."""
    if _run("ip", "-oneline", "address", "show", "scope", "global"):
        raise RuntimeError("this network namespace is in use; run python -m tests.failover")
    _run("ip", "link", "set", "lo", "up")
    # "ip netns" and iptables keep files in /run, which must not be the machine's.
    _run("mount", "-t", "tmpfs", "tmpfs", "/run")
    _run("ip", "link", "add", "name", _BRIDGE, "type", "bridge")
    _run("ip", "address", "add", f"{OUTSIDE}/24", "dev", _BRIDGE)
    # A bridge without ports is down, and its address would follow that of its ports.
    _run("ip", "link", "set", _BRIDGE, "address", "02:00:00:00:00:fe", "up")


@dataclass(frozen=True, slots=True)
class Node:
    """One host's network namespace, its cable and its packet filter."""

    number: int

    @property
    def name(self) -> str:
        return f"host{self.number}"

    @property
    def address(self) -> str:
        return f"10.77.0.{self.number}"

    @property
    def namespace(self) -> Path:
        return Path("/run/netns", self.name)

    @property
    def enter(self) -> tuple[str, ...]:
        """The command prefix that runs a program on this host."""
        return ("nsenter", f"--net={self.namespace}")

    def create(self) -> None:
        _run("ip", "netns", "add", self.name)
        peer = ("peer", "name", "eth0", "netns", self.name)
        _run("ip", "link", "add", "name", self.name, "type", "veth", *peer)
        _run("ip", "link", "set", self.name, "master", _BRIDGE, "up")
        _run(*self.enter, "ip", "address", "add", f"{self.address}/24", "dev", "eth0")
        for device in ("lo", "eth0"):
            _run(*self.enter, "ip", "link", "set", device, "up")

    def join(self) -> None:
        """Move the calling process to this host, and into a process group of its own."""
        os.setsid()
        with self.namespace.open() as namespace:
            os.setns(namespace, os.CLONE_NEWNET)

    def unplug(self) -> None:
        _run("ip", "link", "set", self.name, "down")

    def plug_in(self) -> None:
        _run("ip", "link", "set", self.name, "up")

    def block(self, address: str, port: int | None = None) -> None:
        """Silently drop this host's packets to and from *address*, or only those of one of its TCP ports."""
        for chain, end, port_option in (("INPUT", "-s", "--sport"), ("OUTPUT", "-d", "--dport")):
            ports = () if port is None else ("-p", "tcp", port_option, str(port))
            _run(*self.enter, "iptables", "-A", chain, end, address, *ports, "-j", "DROP")

    def unblock(self) -> None:
        _run(*self.enter, "iptables", "--flush")


def _run(*command: str) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
