"""Gives MkDocs the pages where they are in the repository, so that their links work on the site and on GitHub."""
import os
import re
from pathlib import Path

from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parents[2]
PAGES = ["*.md", "docs/**/*.md", "docs/*.svg", "docs/*.png", "examples/README.md", "examples/*/README.md"]
# The target of an inline link or of a link definition, unless it is a URL.
LINK = re.compile(r"(\]\(|^\[[^]]+\]: )(?![a-z]+:|#)([^)\s]+)", re.MULTILINE)
LISTING = "---\nsearch:\n  exclude: true\n---\n# {name}\n\n`{path}`\n\n{body}\n"


def on_files(files, config):
    pages = sorted({path for pattern in PAGES for path in ROOT.glob(pattern)})
    listed = set()

    def relink(page, link):
        """Leads a link to a file or directory that is not a page, such as a class, to a listing of it."""
        target = (page.parent / link[2].split("#")[0]).resolve()
        if target in pages or not target.exists():
            return link[0]
        add_listing(target)
        return link[1] + os.path.relpath(listing_of(target), page.parent)

    def add_listing(source):
        if source in listed:
            return
        listed.add(source)
        if source.is_dir():
            names = sorted(file.relative_to(source) for file in source.rglob("*") if is_text(file, source))
            for name in names:
                add_listing(source / name)
            body = "\n".join(f"- [{name}]({source.name}/{name}.txt.md)" for name in names)
        else:
            body = f"``````{source.suffix[1:] or 'text'}\n{source.read_text()}\n``````"
        text = LISTING.format(name=source.name, path=source.relative_to(ROOT), body=body)
        add(listing_of(source), text, InclusionLevel.NOT_IN_NAV)

    def add(path, content, inclusion=InclusionLevel.INCLUDED):
        uri = path.relative_to(ROOT).as_posix()
        files.append(File.generated(config, uri, content=content, inclusion=inclusion))

    for page in pages:
        is_markdown = page.suffix == ".md"
        add(page, LINK.sub(lambda link: relink(page, link), page.read_text()) if is_markdown else page.read_bytes())
    return files


def listing_of(source):
    return source.with_name(source.name + ".txt.md")


def is_text(file, directory):
    parts = file.relative_to(directory).parts
    is_hidden = any(part == "target" or part.startswith(".") for part in parts)
    return file.is_file() and not is_hidden and b"\0" not in file.read_bytes()
