namespace SelfJudge.Runs.Reporting;

/// <summary>The style sheet that reports and pages share.</summary>
public static class ReportStyle
{
    public const string Css = """
        /* The frame is grey. Colour belongs to data: a class sets --tone, and whatever stands inside paints with it. */
        :root {
          color-scheme: light dark;
          --back: light-dark(#f6f7f9, #0b0d12); --card: light-dark(#fff, #13161d); --panel: light-dark(#f1f2f6, #1c2029);
          --line: light-dark(#e3e5eb, #272c37); --faint: light-dark(#858c9b, #6d7587); --soft: light-dark(#565e6e, #9ca4b5);
          --ink: light-dark(#14171e, #edeff4); --link: light-dark(#1c5fc4, #7db4ff); --alarm: light-dark(#bb2535, #ff858c);
          --good: light-dark(#13713d, #5bd68e); --doubt: light-dark(#8f5400, #f2b84b);
          --inset: 20px; --gap: 16px; --tone: var(--faint);
        }
        .tone-0 { --tone: light-dark(#3b56e0, #8096ff); } .tone-1 { --tone: light-dark(#d9468b, #f57ab4); }
        .tone-2 { --tone: light-dark(#0d8ca3, #45c4da); } .tone-3 { --tone: light-dark(#5f8f14, #a3cf4e); }
        .tone-4 { --tone: light-dark(#c67c06, #e8a93a); } .tone-5 { --tone: light-dark(#8b3fd1, #c392f5); }
        .tone-6 { --tone: light-dark(#a8502e, #e59a7a); } .tone-7 { --tone: var(--faint); }

        * { box-sizing: border-box; }
        [hidden] { display: none !important; }
        body { margin: 0; background: var(--back); color: var(--ink); font: 14px/1.5 system-ui, sans-serif; overflow-wrap: break-word; }
        main { max-width: 1520px; margin: auto; padding: 22px 28px 40px; }
        h1 { margin: 0; font-size: 22px; font-weight: 600; letter-spacing: -.02em; overflow-wrap: anywhere; }
        h2, h3 { margin: 0; font-size: 14px; font-weight: 600; }
        h2 { margin-bottom: 10px; } :is(p, div, details, table, figure, pre) + h2 { margin-top: 26px; }
        p { margin: 8px 0; max-width: 62rem; } b { font-weight: 600; } a { color: var(--link); }
        small, .soft, p.lead { color: var(--soft); } small { font-size: 12px; font-weight: 400; letter-spacing: 0; }
        .alarm { color: var(--alarm); font-weight: 600; }
        pre { margin: 8px 0 0; padding: 12px; border-radius: 8px; background: var(--panel); font-size: 12px; white-space: pre-wrap; }
        pre, .said, code { overflow-wrap: anywhere; } .said { white-space: pre-wrap; }
        .line { display: block; overflow: hidden; white-space: nowrap; text-overflow: ellipsis; }
        summary { padding: 4px 0; cursor: pointer; } summary.line { display: list-item; } .stored { margin-left: 1rem; }
        :focus-visible { outline: 2px solid var(--link); outline-offset: 2px; }

        .stack { display: grid; grid-template-columns: minmax(0, 1fr); gap: var(--gap); align-content: start; }
        .card, .chart { min-width: 0; margin: 0; padding: var(--inset); border: 1px solid var(--line); border-radius: 12px; background: var(--card); }
        .card .card { margin-top: 8px; padding: 10px 12px; border-radius: 8px; }
        section:not(:has(*)) { display: none; }
        .key::before { content: ""; display: inline-block; width: 8px; height: 8px; margin-right: 6px; border-radius: 2px; background: var(--tone); }
        .legend { display: flex; flex-wrap: wrap; gap: 2px 14px; color: var(--soft); font-size: 12px; } .legend b { color: var(--ink); }
        table, .legend, .axis, .scale, .figures, .score, .estimate { font-variant-numeric: tabular-nums; }
        .scroll { overflow-x: auto; margin-bottom: 8px; }
        table { width: 100%; border-collapse: collapse; font-size: 13px; }
        th, td { padding: 7px 8px; text-align: right; } th { color: var(--soft); font-size: 12px; font-weight: 500; }
        tr + tr, tbody > tr:has(td) { border-top: 1px solid var(--line); }
        th:first-child, td:first-child { padding-left: 0; text-align: left; } .text { text-align: left; }
        .matches, .unbroken { white-space: nowrap; }
        .example { margin: 14px 0; } .example b { display: block; margin-bottom: 4px; } .example td.soft { width: 25%; }

        /* A run's conclusion */
        .conclusion { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(26rem, 100%), 1fr)); gap: 16px 48px; align-items: center; }
        .headline { margin: 0; font-size: 24px; line-height: 1.3; letter-spacing: -.02em; }
        .headline span { display: block; margin-top: 10px; color: var(--soft); font-size: 14px; line-height: 1.5; letter-spacing: 0; }
        .headline span.alarm { color: var(--alarm); } .headline.long { font-size: 18px; }
        .forest { display: grid; grid-template-columns: fit-content(38%) minmax(0, 1fr) auto; gap: 9px 14px; align-items: center; margin: 0; font-size: 13px; }
        .forest figcaption { grid-column: 1 / -1; color: var(--soft); font-size: 12px; } .forest .axis { grid-column: 2; }
        .estimate { text-align: right; white-space: nowrap; } .estimate small { display: inline-block; min-width: 4.2em; }
        .range { display: block; width: 100%; height: 16px; overflow: visible; stroke: var(--tone); }
        .range .track { stroke: var(--line); stroke-width: 2; } .range .reference { stroke: var(--faint); }
        .range .interval { stroke-width: 6; stroke-linecap: round; opacity: .4; } .range circle { fill: var(--tone); stroke: var(--card); }
        .figures { display: grid; grid-template-columns: repeat(auto-fit, minmax(130px, 1fr)); gap: 12px 24px; margin: 18px 0 0; padding-top: 16px; border-top: 1px solid var(--line); }
        .figures dt { color: var(--soft); font-size: 13px; } .figures dd { margin: 0; font-size: 22px; font-weight: 600; letter-spacing: -.02em; }
        .card > .figures:first-child { margin-top: 0; padding-top: 0; border-top: 0; }
        .figures small { display: block; }
        .stepper { display: flex; flex-wrap: wrap; gap: 12px 14px; margin: 0; padding-block: 14px; list-style: none; }
        .stepper li { display: flex; flex: 1 1 150px; gap: 10px; align-items: center; line-height: 1.3; }
        .stepper li:last-child:not(:first-child) { flex-grow: 0; }
        .stepper li:not(:last-child)::after { content: ""; flex: 1; height: 2px; background: var(--line); }
        .stepper i { display: grid; flex: none; place-items: center; width: 24px; height: 24px; border: 2px solid var(--tone); border-radius: 50%; }
        .stepper .done i { background: var(--tone); }
        .stepper .done i::before { content: ""; width: 10px; height: 6px; margin-top: -2px; border: solid var(--card); border-width: 0 0 2px 2px; rotate: -45deg; }
        .stepper [aria-current] i::before { content: ""; width: 10px; height: 10px; border-radius: 50%; background: var(--tone); }
        .stepper small { display: block; }

        /* Only shapes stretch with a chart or a bracket. Their labels are text, and keep their size. */
        .charts { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(340px, 100%), 1fr)); gap: var(--gap); margin-bottom: 8px; }
        .chart { display: grid; grid-template: 1fr auto auto / auto minmax(0, 1fr); gap: 4px 8px; padding-bottom: 12px; }
        .chart figcaption { grid-column: 1 / -1; margin-bottom: 16px; } .chart .legend { margin-top: 4px; } .chart .axis { grid-column: 2; }
        .scale { display: flex; flex-direction: column-reverse; justify-content: space-between; margin-block: -8px; color: var(--soft); font-size: 11px; text-align: right; }
        .plot { position: relative; height: 150px; touch-action: pan-y; }
        .plot svg, .tree svg { position: absolute; width: 100%; height: 100%; overflow: visible; fill: none; }
        .plot svg *, .tree path { vector-effect: non-scaling-stroke; stroke-linejoin: round; }
        .plot .grid { stroke: var(--line); } .plot polyline { stroke: var(--tone); stroke-width: 2; } .plot .raw { stroke-width: 1; opacity: .3; }
        .dot { position: absolute; width: 10px; height: 10px; margin: -5px; border: 2px solid var(--card); border-radius: 50%; background: var(--tone); }
        .axis { position: relative; height: 16px; color: var(--soft); font-size: 11px; }
        .axis span { position: absolute; translate: -50%; white-space: nowrap; }
        .axis .first { translate: 0; } .axis .last { translate: -100%; }
        .bracket { display: grid; grid-template-columns: minmax(0, 1fr) clamp(120px, 28%, 280px); max-width: 62rem; margin: 14px 0; }
        .bracket figcaption { grid-column: 1 / -1; margin-bottom: 8px; } .bracket figcaption small { display: block; }
        .bracket ol { display: grid; grid-auto-rows: 1fr; margin: 0; padding: 0; list-style: none; }
        .leaf { display: flex; gap: 8px; align-items: center; min-width: 0; min-height: 36px; padding: 3px 0 3px 8px; border-radius: 8px 0 0 8px; color: var(--soft); font-size: 13px; line-height: 1.3; }
        .leaf span { display: -webkit-box; overflow: hidden; -webkit-box-orient: vertical; -webkit-line-clamp: 3; overflow-wrap: anywhere; }
        .leaf::after { content: ""; flex: 1 0 8px; border-top: 1px solid var(--line); }
        .leaf.standing { background: color-mix(in srgb, var(--tone) 10%, transparent); color: var(--ink); }
        .leaf.standing::after { border-top: 2px solid var(--tone); }
        .tree { position: relative; } .tree .won { stroke: var(--tone); stroke-width: 2; } .tree .lost { stroke: var(--faint); stroke-dasharray: 2 3; }
        .score { position: absolute; padding: 0 6px; border: 1px solid var(--faint); border-radius: 99px; background: var(--card); font-size: 11px; white-space: nowrap; translate: -50% -50%; }

        @media (max-width: 700px) {
          :root { --inset: 14px; --gap: 12px; }
          main { padding: 16px 12px 32px; } .headline { font-size: 19px; } .headline.long { font-size: 16px; }
          .forest { column-gap: 8px; font-size: 12px; } .estimate small { display: block; } .figures dd { font-size: 18px; }
          table { font-size: 12px; } th, td { padding-inline: 4px; }
          .stepper li, .stepper li:last-child:not(:first-child) { flex: 1 1 140px; } .stepper li::after { display: none; }
        }
        @media print { :root { color-scheme: light; } figure, .example { break-inside: avoid; } }
        """;
}
