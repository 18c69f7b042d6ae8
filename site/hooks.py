"""Gives MkDocs the repository's own layout, so that the same Markdown works in a clone and on the site."""

import io
import posixpath
import re
import zipfile
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File
from mkdocs.utils import get_relative_url

ROOT = Path(__file__).resolve().parent.parent
LINK = re.compile(r"\[([^\]]*)\]\(([^)#:\s]+)(#[^)\s]*)?\)")
SETTINGS = re.compile(r"^\| Property \| Builder \| Flag \| Default \| Meaning \|\n.*\n((?:\|.*\n)+)", re.MULTILINE)
JAVADOC = {page.parents[3].name: page.parent for page in sorted(ROOT.glob("zab-*/target/reports/apidocs/index.html"))}


def links(page, text):
    """Returns the target of each link, as a path in the repository."""
    return [resolve(page, target) for _, target, _ in LINK.findall(text)]


def resolve(page, target):
    path = posixpath.normpath(posixpath.join(posixpath.dirname(page), target))
    return path + "/README.md" if (ROOT / path / "README.md").is_file() else path


def on_config(config):
    """Makes a tab of each section of the manual's index."""
    if not JAVADOC:
        raise PluginError("The Javadoc is missing. Run site/build.sh first.")
    index = "docs/README.md"
    config.nav = [{"Start": [{"Overview": "README.md"}, "docs/tutorial.md", "docs/concepts.md", "docs/glossary.md", index, "CHANGELOG.md"]}]
    for section in (ROOT / index).read_text("utf-8").split("\n## ")[1:]:
        pages = [path for path in links(index, section) if path.endswith(".md")]
        pages.sort(key=lambda path: not path.startswith("docs/"))
        config.nav.append({section.splitlines()[0]: pages})
    config.nav.append({"Javadoc": "javadoc/index.md"})


def on_files(files, config):
    for file in [file for file in files if file.src_dir == config.docs_dir]:
        files.remove(file)
    pending = ["README.md", *config.extra_css]
    while pending:
        path = pending.pop()
        if path not in files.src_uris and (ROOT / path).is_file():
            files.append(File.generated(config, path, abs_src_path=str(ROOT / path)))
            if path.endswith(".md"):
                pending += links(path, (ROOT / path).read_text("utf-8"))

    for sample in ROOT.glob("samples/*/pom.xml"):
        files.append(File.generated(config, f"samples/{sample.parent.name}.zip", content=zip_project(sample.parent)))
    add_folder(files, config, "mermaid", ROOT / "target/mermaid/package")
    index = "# Javadoc\n\nMost applications start with the Javadoc of `Replicated`, which shares a record among the nodes, and the Javadoc of `Zab`, which starts a node.\n\n"
    for module, folder in JAVADOC.items():
        add_folder(files, config, f"javadoc/{module}", folder)
        index += f"- [{module}]({module}/index.html)\n"
    files.append(File.generated(config, "javadoc/index.md", content=index))


def zip_project(folder):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for source in [folder / "pom.xml", *folder.glob("Dockerfile"), *sorted(folder.glob("src/**/*"))]:
            archive.write(source, source.relative_to(folder.parent))
    return content.getvalue()


def add_folder(files, config, prefix, folder):
    for source in folder.rglob("*"):
        if source.is_file():
            # The Javadoc's licence files are Markdown, but not pages of the manual.
            name = re.sub(r"\.md$", ".txt", source.relative_to(folder).as_posix())
            files.append(File.generated(config, f"{prefix}/{name}", abs_src_path=str(source)))


def on_page_markdown(markdown, page, config, files):
    here = page.file.src_uri
    if here.startswith(("docs/internals/", "zab-", "CHANGELOG", "CONTRIBUTING")):
        # A search lists the pages for users first.
        page.meta["search"] = {"boost": 0.1}

    def link_file(link):
        path = resolve(here, link[2])
        if path + ".zip" in files.src_uris:
            path += ".zip"
        elif (ROOT / path).is_dir():
            return f"{link[1]} (`{path}` in the repository)"
        return f"[{link[1]}]({get_relative_url(path, here)}{link[3] or ''})"

    def link_javadoc(mention):
        path = next((path for path in files.src_uris if path.endswith(f"/{mention[1]}.html") and "class-use" not in path), None)
        return f"[{mention[0]}]({get_relative_url(path, here)})" if path else mention[0]

    markdown = re.sub(r"Javadoc\s+of\s+`(\w+)`", link_javadoc, LINK.sub(link_file, markdown))
    return indent_lists(SETTINGS.sub(stack_names, markdown))


def stack_names(table):
    """Puts a setting's builder method and flag under its property, which leaves more width for its meaning."""
    rows = []
    for row in table[1].splitlines():
        *names, rest = row[1:].split("|", 3)
        rows.append("| " + "<br>".join(name.strip() for name in names if name.strip()) + " |" + rest)
    header = ["| Property, builder method and flag | Default | Meaning |", "|---|---|---|"]
    return "\n".join(['<div class="settings"></div>', "", *header, *rows, ""])


def indent_lists(markdown):
    """Indents the contents of list items by four spaces, which Python-Markdown requires and CommonMark does not."""
    lines, padding, fenced = [], "", False
    for line in markdown.splitlines():
        if line.startswith(" "):
            line = padding + line
        elif line:
            fenced ^= line.startswith("```")
            marker = re.match(r"(\d+\.|-) ", line)
            if marker and padding and lines[-1].startswith(" "):
                lines.append("")
            padding = " " * (4 - marker.end()) if marker and not fenced else ""
        lines.append(line)
    return "\n".join(lines)
