# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A host's disk: an ext4 image on a loop device, which the kernel frees when it is unmounted."""
import contextlib
import errno
import fcntl
import os
import pathlib
import struct
from collections.abc import Iterator

from machines import run

EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2
IMAGE_BYTES = 256 << 20
BLOCK_BYTES = 4096


class Disk:
    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self._image = path.with_suffix(".ext4")
        self._control_file = path / "unsynced"
        self._control_data = b""
        path.mkdir()
        self._format()

    def _format(self) -> None:
        with self._image.open("xb") as image:
            image.truncate(IMAGE_BYTES)
        run("mkfs.ext4", "-q", "-b", str(BLOCK_BYTES), "-N", "256", str(self._image))
        self._mount()

    def _mount(self) -> None:
        # With these options, ext4 does not cover up for a program that forgets to sync.
        run("mount", "-o", "loop,commit=600,noauto_da_alloc", str(self._image), str(self.path))

    @contextlib.contextmanager
    def descriptor(self) -> Iterator[int]:
        if not self.path.is_mount():
            raise RuntimeError(f"{self.path} is not mounted, so a fault would hit another disk")
        directory = os.open(self.path, os.O_RDONLY)
        try:
            yield directory
        finally:
            os.close(directory)

    def wipe(self) -> None:
        run("umount", str(self.path))
        self._image.unlink()
        self._format()

    @contextlib.contextmanager
    def filled(self) -> Iterator[None]:
        """Takes every free block, including those that are reserved for root."""
        with self.descriptor() as directory:
            filler = os.open("filler", os.O_WRONLY | os.O_CREAT, 0o600, dir_fd=directory)
        size = IMAGE_BYTES
        while size >= BLOCK_BYTES:
            try:
                os.posix_fallocate(filler, os.fstat(filler).st_size, size)
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
                size //= 2
        os.close(filler)
        yield
        (self.path / "filler").unlink()

    def power_off(self) -> None:
        """Discards what is not synced, including a control file that is written just before."""
        self._control_data = os.urandom(16)
        self._control_file.write_bytes(self._control_data)
        with self.descriptor() as directory:
            fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))

    def power_on(self) -> None:
        run("umount", str(self.path))
        self._mount()

    def has_lost_control_file(self) -> bool:
        file = self._control_file
        return not file.exists() or file.read_bytes() != self._control_data
