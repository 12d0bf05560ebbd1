#!/usr/bin/env python3
"""`make docs`: Sphinx builds the Markdown pages and the API reference into build/docs/html. Any warning is an error.

The README is the front page, and its table of pages is the navigation. Run this with the Python of build/venv-docs.
"""
from __future__ import annotations

import os
import re
import shutil
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / (os.environ.get("CDASK_BUILD") or "build/release") / "lib/libcdask.so"))
sys.path.insert(0, str(ROOT / "python"))

import docs_c  # noqa: E402
import docs_python  # noqa: E402
from sphinx.application import Sphinx  # noqa: E402

import cdask  # noqa: E402

SITE = ROOT / "build/docs"
SOURCE = SITE / "source"
LINK = re.compile(r"\[([^\]]*)\]\(([^)#:]+)(?:#[^)]*)?\)")
SETTINGS = {
    "project": "cdask", "release": cdask.__version__,
    "html_title": f"cdask {cdask.__version__.partition('+')[0]}", "html_theme": "furo",
    "extensions": ["myst_parser"], "myst_heading_anchors": 3, "default_role": "code", "highlight_language": "none",
    "add_module_names": False, "toc_object_entries_show_parents": "hide", "c_maximum_signature_line_length": 90,
    "smartquotes": False, "html_show_copyright": False, "html_copy_source": False, "html_static_path": ["_static"],
    "html_css_files": ["manual.css"], "html_search_scorer": str(SOURCE / "scorer.js"),
}
# Wider than the theme's 46em where the window has room beside the navigation, and from 82em on beside the page's contents.
STYLE = """@media (min-width: 67em) { .content { width: min(58em, 100vw - 22em); } }
@media (min-width: 82em) { .content { width: min(58em, 100vw - 37em); } }
.content table.docutils :is(td, th) { text-align: left; vertical-align: top; }
.content table.docutils .text-right { text-align: right; }
.content table.docutils td.text-right { white-space: nowrap; }
.content table.docutils { width: 100%; font-size: 90%; }
"""
# Sphinx's own weights, but for a word the manual's headings come first, and C's parameters and the notes on the sources last.
# A page gains for the query's words in its title, and if one heading has them all. "Read" is in too many titles to count.
SCORER = """var Scorer = {
  objNameMatch: 11, objPartialMatch: 6, objPrio: {0: 15, 1: 5, 2: -5}, objPrioDefault: 0,
  title: 15, partialTitle: 7, term: 5, partialTerm: 2,
  score: ([page, title, , description, score]) => {
    if (/parameter/.test(description ?? "")) return score - 100;
    if (/^(src|python|tests)\\//.test(page)) return score - 10;
    if (page === "docs/reference/benchmarks") return score - 4; // it has a heading for each topic
    if (!page.startsWith("docs/") && page !== "index") return score;
    const stemmer = new Stemmer();
    const words = (text) => (text.toLowerCase().match(/[a-z0-9]+/g) ?? [])
      .filter((word) => !/^(an?|and|from|the|to|read|reading)$/.test(word)).map((word) => stemmer.stemWord(word));
    const query = words(new URLSearchParams(location.search).get("q") ?? "");
    const inTitle = query.filter((word) => words(title).includes(word)).length;
    const isInOneHeading = query.length > 1 && Object.entries(Search._index.alltitles).some(([heading, places]) =>
      places.some(([number]) => Search._index.docnames[number] === page) && query.every((word) => words(heading).includes(word)));
    return score + 4 + inTitle / 2 + inTitle / words(title).length + (title.includes(" > ") ? 0 : 1) + (isInOneHeading ? 2 : 0);
  },
};
"""


def write(name: str | Path, text: str) -> None:
    (SOURCE / name).parent.mkdir(parents=True, exist_ok=True)
    (SOURCE / name).write_text(text)


def copy_linked(path: Path, copied: set[Path]) -> None:
    """Copies a file, and all that a page links to, to the same place under SOURCE."""
    if path in copied:
        return
    copied.add(path)
    target = SOURCE / path.relative_to(ROOT)
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(path, target)
    if path.suffix == ".md":
        text = path.read_text()
        for _, link in LINK.findall(text):
            copy_linked((path.parent / link).resolve(), copied)
        text = re.sub(r"include/cdask/(\w+)\.h\)", r"c/\1.rst)", text)
        target.write_text(text.replace("/README.md#install", "/index.md#install"))


def toctree(entries: list[str], caption: str = "") -> str:
    return "\n```{toctree}\n:hidden:\n" + (f":caption: {caption}\n" if caption else "") + "\n" + "\n".join(entries) + "\n```\n"


def write_reference(folder: str, title: str, pages: dict[str, str]) -> None:
    for name, text in pages.items():
        write(f"{folder}/{name}.rst", text)
    entries = "".join(f"{name}.rst\n" for name in pages)
    write(f"{folder}/index.md", f"# {title}\n\n```{{toctree}}\n:maxdepth: 1\n\n{entries}```\n")


def write_navigation(notes: list[Path]) -> None:
    """Makes the README the front page. The notes on source folders hang below the architecture."""
    front = (SOURCE / "README.md").read_text()
    (SOURCE / "README.md").unlink()
    for section, cell in re.findall(r"^\| (.+?) \| (\[.*) \|$", front.partition("\n## Documentation")[2], re.MULTILINE):
        entries = [f"{title.replace('`', '')} <{link}>" for title, link in LINK.findall(cell)]
        front += toctree(["api/index", "c/index"] * (section == "Reference") + entries, section)
    write("index.md", front)
    with open(SOURCE / "ARCHITECTURE.md", "a") as page:
        page.write(toctree([str(note.relative_to(ROOT)) for note in notes]))


def main() -> int:
    shutil.rmtree(SITE, ignore_errors=True)
    copied: set[Path] = set()
    copy_linked(ROOT / "README.md", copied)
    write_navigation(sorted(path for path in copied if path.name == "README.md" and path.parent != ROOT))
    write_reference("api", "Python API reference", docs_python.pages())
    write_reference("c", "C API reference", {path.stem: docs_c.page(path) for path in sorted(ROOT.glob("include/cdask/*.h"))})
    write("_static/manual.css", STYLE)
    write("scorer.js", SCORER)
    write("conf.py", "".join(f"{name} = {value!r}\n" for name, value in SETTINGS.items()))
    sphinx = Sphinx(SOURCE, SOURCE, SITE / "html", SITE / "doctrees", "html", status=None, warningiserror=True)
    sphinx.build()
    documented = {name for domain in sphinx.env.domains.values() for name, *_ in domain.get_objects()}
    declared = {name for path in ROOT.glob("include/cdask/*.h")
                for name in re.findall(r"^DK_API [^(]*?(\w+)\(", path.read_text(), re.MULTILINE)}
    if declared - documented:
        sys.exit(f"missing from the C API reference: {', '.join(sorted(declared - documented))}")
    print(SITE / "html/index.html")
    return sphinx.statuscode


if __name__ == "__main__":
    sys.exit(main())
