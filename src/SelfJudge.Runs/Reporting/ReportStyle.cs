namespace SelfJudge.Runs.Reporting;

/// <summary>The style sheet of all reports.</summary>
public static class ReportStyle
{
    public const string Css = """
        :root { color-scheme: light dark; --ink: #1f2937; --soft: #6b7280; --line: #e5e7eb; --back: #ffffff; --panel: #f9fafb; --link: #1d4ed8; --alarm: #b91c1c; }
        @media screen and (prefers-color-scheme: dark) { :root { --ink: #e5e7eb; --soft: #9ca3af; --line: #374151; --back: #111827; --panel: #1f2937; --link: #93c5fd; --alarm: #fca5a5; } }
        body { font: 15px/1.5 system-ui, sans-serif; color: var(--ink); background: var(--back); max-width: 1000px; margin: 2rem auto; padding: 0 1rem; }
        h1 { font-size: 1.6rem; margin-bottom: .2rem; } h2 { font-size: 1.2rem; margin-top: 2.2rem; border-bottom: 1px solid var(--line); padding-bottom: .2rem; } h3 { font-size: .95rem; margin: 0 0 .3rem; }
        p.lead, td.soft, .soft { color: var(--soft); }
        table { border-collapse: collapse; width: 100%; font-size: .9rem; } th, td { text-align: right; padding: .3rem .5rem; border-bottom: 1px solid var(--line); font-variant-numeric: tabular-nums; } th:first-child, td:first-child { text-align: left; }
        td.text, th.text { text-align: left; }
        .charts { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(420px, 100%), 1fr)); gap: 1rem; } figure { margin: 0; background: var(--panel); border: 1px solid var(--line); border-radius: 6px; padding: .7rem; } figure.wide { grid-column: 1 / -1; margin-top: 1rem; overflow-x: auto; }
        figure svg { width: 100%; height: auto; } figcaption { font-size: .8rem; color: var(--soft); } figcaption span { margin-right: 1rem; } figcaption i { display: inline-block; width: .9em; height: .25em; margin-right: .35em; vertical-align: middle; }
        svg text { fill: var(--ink); font-size: 12px; } svg .tick { fill: var(--soft); font-size: 11px; } svg .leaf { font-size: 11.5px; } svg .score { font-size: 10.5px; fill: var(--soft); }
        svg .grid { stroke: var(--line); } svg .interval { stroke: var(--ink); stroke-width: 2; } svg .reference { stroke: #dc2626; stroke-dasharray: 4 3; }
        svg .won { fill: none; stroke: #2563eb; stroke-width: 2; } svg .lost { fill: none; stroke: #9ca3af; stroke-width: 1; }
        pre { background: var(--panel); border: 1px solid var(--line); border-radius: 6px; padding: .8rem; font-size: .8rem; white-space: pre-wrap; overflow-wrap: anywhere; }
        body { overflow-wrap: break-word; } .headline { font-size: 1.1rem; } .alarm { color: var(--alarm); font-weight: 600; } .scroll { overflow-x: auto; }
        @media screen { figure.wide svg { min-width: 720px; } } @media print { figure, .example { break-inside: avoid; } }
        .example { margin-bottom: 1.2rem; } .example b { display: block; margin-bottom: .2rem; } .example td.soft { width: 25%; }
        .said { white-space: pre-wrap; overflow-wrap: anywhere; }
        .line { display: block; white-space: nowrap; overflow: hidden; text-overflow: ellipsis; }
        .card { background: var(--panel); border: 1px solid var(--line); border-radius: 6px; padding: .6rem .8rem; margin: .6rem 0; }
        .matches, .unbroken { white-space: nowrap; } .stored { margin-left: 1rem; }
        summary { cursor: pointer; padding: .2rem 0; } summary.line { display: list-item; }
        """;
}
