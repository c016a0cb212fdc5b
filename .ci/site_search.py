"""Writes Pagefind's index of the built site, with an entry for each section of a page."""

from __future__ import annotations

import asyncio
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from pagefind.index import IndexConfig, PagefindIndex

# {a pattern for the start of a page's address: what its words count}; the first that matches holds.
WEIGHTS = {
    r"CHANGELOG|CONTRIBUTING|docs/contributing/|troubleshooting/$|docs/reference/$": 0,
    r"docs/reference/": 1,
    r"docs/": 2,
    r"": 0.4,
}
HEADING = re.compile(r'<h[123] id="(.*?)">(.*?)<a class="headerlink".*?</h[123]>')


def entries(address: str, html: str) -> Iterator[tuple[str, str, str, str]]:
    """Yield (address, title, heading, text) of each section; a known problem is a single one."""
    article = html.partition("<article")[2].partition("</article>")[0]
    _, *parts = HEADING.split(article)
    anchors, headings, texts = parts[::3], parts[1::3], parts[2::3]
    is_whole = address.startswith("troubleshooting/")
    yield address, headings[0], headings[0], "".join(texts) if is_whole else texts[0]
    for anchor, heading, text in [] if is_whole else [*zip(anchors, headings, texts, strict=True)][1:]:
        yield f"{address}#{anchor}", f"{headings[0]}: {heading}", heading, text


async def main(site: Path) -> None:
    async with PagefindIndex(config=IndexConfig(output_path=str(site / "pagefind"))) as index:
        for path in sorted(site.rglob("index.html")):
            page = path.relative_to(site).as_posix().removesuffix("index.html")
            weight = next(weight for start, weight in WEIGHTS.items() if re.match(start, page))
            for address, title, heading, text in entries(page, path.read_text("utf-8")) if weight else ():
                content = (
                    f'<html lang="en"><head><title>{re.sub("<.*?>", "", title)}</title></head><body>'
                    f'<p data-pagefind-weight="{3 * weight}">{heading}</p>'
                    f'<div data-pagefind-weight="{weight}">{text}</div></body></html>'
                )
                await index.add_html_file(url=f"/{address}", content=content)


if __name__ == "__main__":
    asyncio.run(main(Path(sys.argv[1])))
