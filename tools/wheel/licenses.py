"""Puts the licences of the bundled libraries into an unpacked wheel; fails for a library without one.

    licenses.py WHEEL_FOLDER CONDA_PREFIX SOURCES_FOLDER
"""
import dataclasses
import json
import pathlib
import re
import shutil
import sys

# Compiled into libcdask.so, so that no file of the wheel has their names.
LINKED_STATICALLY = {"curl", "libmsgpack-c", "xxhash"}
# The distribution's source packages: their licence and their shared library.
FROM_SOURCE = {"curl": ("curl", "libcurl"), "libmicrohttpd": ("LGPL-2.1-or-later", "libmicrohttpd")}


@dataclasses.dataclass
class Package:
    name: str
    version: str
    license: str
    origin: str
    libraries: set[str]
    texts: list[pathlib.Path]


def library_name(path: str | pathlib.Path) -> str:
    """libssl for lib/libssl.so.3, and for auditwheel's libssl-0123abcd.so.3."""
    return re.split(r"(-[0-9a-f]{8})?\.", pathlib.PurePath(path).name)[0]


def conda_package(record_file: pathlib.Path) -> Package:
    record = json.loads(record_file.read_text())
    folder = pathlib.Path(record["extracted_package_dir"], "info", "licenses")
    return Package(record["name"], record["version"], record["license"], f"conda-forge, build {record['build']}",
                   {library_name(file) for file in record["files"] if re.fullmatch(r"lib/[^/]+\.so\.[\d.]+", file)},
                   sorted(path for path in folder.rglob("*") if path.is_file()))


def source_package(sources: pathlib.Path, name: str) -> Package:
    [description], [folder] = sources.glob(f"{name}_*.dsc"), sources.glob(f"{name}-*/")
    license, library = FROM_SOURCE[name]
    return Package(name, description.stem.partition("_")[2], license, "Debian's source package, unchanged", {library},
                   [folder / "COPYING", folder / "debian" / "copyright"])


def main(wheel: pathlib.Path, prefix: pathlib.Path, sources: pathlib.Path) -> None:
    known = [*map(conda_package, prefix.glob("conda-meta/*.json")), *(source_package(sources, name) for name in FROM_SOURCE)]
    libraries = {library_name(path) for path in (wheel / "cdask.libs").iterdir()}
    bundled = [package for package in known if package.libraries & libraries or package.name in LINKED_STATICALLY]
    licensed = {name for package in bundled if package.texts for name in (package.name, *package.libraries)}
    if missing := (libraries | LINKED_STATICALLY) - licensed:
        sys.exit(f"wheel: no licence was found for {', '.join(sorted(missing))}")

    [metadata] = wheel.glob("*.dist-info")
    folder = metadata / "licenses" / "bundled"
    lines = ["The wheel contains these libraries. Each one's licence is in the folder of its name.", ""]
    for package in sorted(bundled, key=lambda package: package.name):
        (folder / package.name).mkdir(parents=True)
        for text in package.texts:
            shutil.copy(text, folder / package.name)
        lines.append(f"{package.name} {package.version}: {package.license} ({package.origin})")
    (folder / "README.txt").write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    main(*map(pathlib.Path, sys.argv[1:]))
