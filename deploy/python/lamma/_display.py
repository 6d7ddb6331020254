"""Shows a report in a notebook."""

from __future__ import annotations

from html import escape
from pathlib import Path

# A notebook stores each output, so a larger report is only named.
_MOST_BYTES = 2_000_000


def inline(summary: str, report: Path) -> str:
    """The report in a frame whose scripts cannot reach the notebook."""
    if not report.is_file():
        return f"<p>{escape(summary)}</p>"
    if report.stat().st_size > _MOST_BYTES:
        return f"<p>{escape(summary)}</p><p>The report is too large to show here. Open <code>{escape(str(report))}</code>.</p>"
    # A link within the page would otherwise lead to the notebook's own URL.
    page = escape(report.read_text(encoding="utf-8").replace("<head>", '<head><base href="about:srcdoc">', 1))
    style = "width: 100%; height: 760px; border: 0"
    return f'<iframe sandbox="allow-scripts allow-downloads" title="{escape(summary)}" style="{style}" srcdoc="{page}"></iframe>'
