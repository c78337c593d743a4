using SelfJudge.Tests.Shared;

namespace SelfJudge.ChatTemplates.Tests;

/// <summary>What a template may not do, and what is known of the text that it makes; see <see cref="OracleTests"/> for the text.</summary>
public sealed class ChatTemplateTests
{
    [Fact]
    public void What_someone_wrote_is_known_whatever_the_template_does_with_it()
    {
        var text = Render("""
            {%- macro put(text) %}<b>{{ text | upper }}</b>{% endmacro -%}
            {%- for m in messages %}{{ put(m.content.strip().split('-') | join('+')) ~ m.content[2:4] }}{% endfor -%}
            """, "ab-c ");
        Assert.Equal([("<b>", false), ("AB", true), ("+", false), ("C", true), ("</b>", false), ("-c", true)],
            text.Runs.Select(r => (r.Text, r.Marks == TextMarks.Content)));
    }

    [Fact]
    public void What_is_to_be_learned_stays_marked_through_a_variable()
    {
        var text = Render("{% set x %}a{% generation %}{{ messages[0].content }}!{% endgeneration %}b{% endset %}{{ x }}", "ok");
        Assert.Equal([new TextRun("a", TextMarks.None), new TextRun("ok", TextMarks.Content | TextMarks.Generation),
            new TextRun("!", TextMarks.Generation), new TextRun("b", TextMarks.None)], text.Runs);
    }

    [Theory]
    [InlineData("{% for i in range(99999) %}{% for j in range(99999) %}{% endfor %}{% endfor %}", "exceeds the work limit")]
    [InlineData("{{ 'a' * 10 ** 12 }}", "exceeds the work limit")]
    [InlineData("{{ [1, 2] * 10 ** 12 }}", "exceeds the work limit")]
    [InlineData("{% set ns = namespace(t='aa') %}{% for i in range(99) %}{% set ns.t = ns.t ~ ns.t %}{% endfor %}",
        "exceeds the work limit")]
    [InlineData("{% set ns = namespace(t=[]) %}{% for i in range(99) %}{% set ns.t = [ns.t, ns.t] %}{% endfor %}{{ ns.t }}",
        "exceeds the work limit")]
    [InlineData("{% macro m() %}{{ m() }}{% endmacro %}{{ m() }}", "nests too deeply")]
    [InlineData("{{ 0 ** -1 }}", "0.0 ** -1.0 is no number")]
    [InlineData("{{ range(100001) }}", "a range has at most 100,000 numbers")]
    [InlineData("{{ messages.append(1) }}", "a template cannot change a list or mapping")]
    [InlineData("{{ ''.__class__.__mro__ }}", "'__class__' is undefined")]
    [InlineData("{% include 'file' %}", "'include' is not supported")]
    [InlineData("{{ 1 | pprint }}", "the filter 'pprint' is not supported")]
    [InlineData("{{ a.b }}", "'a' is undefined, so it has no 'b'")]
    [InlineData("{{ 'a' + 1 }}", "'+' cannot join text and a number")]
    [InlineData("{% for a in b %}", "expected 'endfor', not the end of the template")]
    public void What_a_template_may_not_do_is_refused(string template, string message)
    {
        var refusal = Assert.Throws<ChatTemplateException>(() => Render("\n" + template, "Hi"));
        Assert.StartsWith("line 2: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
        Assert.False(refusal.IsRaised);
    }

    [SlowTheory]
    [InlineData("(", ")", 160)]
    [InlineData("[", "]", 160)]
    [InlineData("not ", "", 490)]
    [InlineData("-", "", 490)]
    [InlineData("1 + ", "", 490)]
    [InlineData("", " | abs", 490)]
    public void Depth_has_the_same_limit_on_a_small_and_a_large_stack(string before, string after, int allowed)
    {
        foreach (var megabytes in new[] { 1, 256 })
        {
            Assert.Null(FailureAt(allowed, megabytes));
            Assert.All([allowed + 20, 100_000], depth => Assert.Contains("the limit is 500 levels",
                Assert.IsType<ChatTemplateException>(FailureAt(depth, megabytes)).Message, StringComparison.Ordinal));
        }

        Exception? FailureAt(int depth, int megabytes)
        {
            Exception? failure = null;
            var template = string.Concat(["{{ ", .. Enumerable.Repeat(before, depth), "1", .. Enumerable.Repeat(after, depth), " }}"]);
            var thread = new Thread(() => failure = Record.Exception(() => Render(template, "Hi")), megabytes << 20);
            thread.Start();
            thread.Join();
            return failure;
        }
    }

    [Theory]
    [InlineData("-2 ** n", "-16")]
    [InlineData("(1 - 3) ** n", "-16")]
    [InlineData("[-2][0] ** n", "-16")]
    [InlineData("-2 ** 4", "16")]
    [InlineData("-2 ** 2 ** n", "256")]
    [InlineData("-m ** n", "16")]
    public void A_sign_counts_after_the_power_where_Jinja_knows_the_base_beforehand(string expression, string text) =>
        Assert.Equal(text, Render($"{{% set n, m = 4, 2 %}}{{{{ {expression} }}}}", "Hi").Value);

    // By Python 3.11: the case of rare letters, and the signs of what division leaves.
    [Theory]
    [InlineData("'ſıŉ' | upper", "SIʼN")]
    [InlineData("'ſa ıa ŉa ᾴa'.title()", "Sa Ia ʼNa Ά\u0345a")]
    [InlineData("10 / 10 % -1", "-0.0")]
    [InlineData("-7.5 % 2", "0.5")]
    [InlineData("7.5 % -2", "-0.5")]
    [InlineData("-6.0 % 3", "0.0")]
    [InlineData("0.3 % 0.1", "0.09999999999999998")]
    [InlineData("1.0 // 0.1", "9.0")]
    [InlineData("-0.5 // 3", "-1.0")]
    [InlineData("0.0 // -3", "-0.0")]
    public void An_expression_has_the_value_that_Python_gives_it(string expression, string text) =>
        Assert.Equal(text, Render($"{{{{ {expression} }}}}", "Hi").Value);

    [Fact]
    public void A_number_without_its_sign_is_no_negative_zero() => Assert.Equal("0.0", Render("{{ (0 / -1) | abs }}", "Hi").Value);

    [Fact]
    public void A_template_can_refuse_a_dialogue()
    {
        var refusal = Assert.Throws<ChatTemplateException>(() => Render("{{ raise_exception('Roles must alternate') }}", "Hi"));
        Assert.Equal("line 1: Roles must alternate", refusal.Message);
        Assert.True(refusal.IsRaised);
    }

    private static MarkedText Render(string template, string content) => ChatTemplate.Parse(template).Render(new Dictionary<string, object?>
    {
        ["messages"] = new[] { new Dictionary<string, object?> { ["role"] = "user", ["content"] = MarkedText.Content(content) } },
    }, DateTimeOffset.UnixEpoch);
}
