using System.Numerics.Tensors;
using System.Text;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Grammars;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tools;

namespace SelfJudge.Grains.Replicas;

/// <summary>Draws the replies of one request with its penalties and biases, and within its JSON schema. They share one worker.</summary>
internal sealed class SteeredDraws
{
    private readonly TokenSampler _sampler = new();
    private readonly ReplySteering _steering;
    private readonly SamplingOptions _options;
    private readonly SpelledTokens _spelled;
    private readonly HashSet<int> _ends, _prompt;
    private readonly GrammarState? _start;
    private readonly Func<CallWatch>? _newWatch;
    private readonly float[] _logits;

    /// <exception cref="ArgumentException">A biased token or the schema is wrong, or the begun answer does not fit the schema.</exception>
    public SteeredDraws(ReplyRequest request, ReplyWriter writer, TextTokenizer tokenizer, DecoderConfig config)
    {
        _steering = request.Steering!;
        _options = request.Sampling;
        _spelled = new SpelledTokens(request, tokenizer);
        _ends = [.. config.EosTokenIds.Where(id => (uint)id < config.VocabSize)];
        _prompt = [.. writer.Prompt.Where(id => (uint)id < config.VocabSize)];
        _logits = new float[config.VocabSize];
        if (_steering.LogitBias?.Keys.Any(id => (uint)id >= config.VocabSize) == true)
            throw new ArgumentException($"logit_bias: the model's token ids are 0 to {config.VocabSize - 1}");
        if (_steering.Calls is { } json)
        {
            var calls = CallGrammar.Parse(json);
            var start = calls.Start(_steering.DemandsCall, _steering.JsonSchema);
            _start = _steering.IsBound ? start : null;
            _newWatch = _steering.IsBound ? null : () => new CallWatch(calls.Format, start, writer.AnswerOf);
        }
        else if (_steering.JsonSchema is { } schema)
            _start = JsonGrammar.Start(schema, _steering.JsonOpening, _steering.JsonClosing)
                .After(Encoding.UTF8.GetBytes(request.Prompt.Turns is null ? "" : request.Prompt.Text))
                ?? throw new ArgumentException("the answer that the messages begin does not fit the format");
        else if (_steering.Choices is { } choices)
            _start = ChoiceGrammar.Start(choices);
    }

    public ITokenChooser NewChooser(int sample) => new Chooser(this, _options.OfSample(sample));

    private void Penalize(Dictionary<int, int> counts)
    {
        foreach (var (id, bias) in _steering.LogitBias?.AsEnumerable() ?? [])
            _logits[id] += bias;
        if (_steering.RepetitionPenalty is not 1 and var penalty)
            foreach (var id in _prompt.Union(counts.Keys))
                _logits[id] = (float)(_logits[id] > 0 ? _logits[id] / penalty : _logits[id] * penalty);
        foreach (var (id, count) in counts)
            _logits[id] -= (float)(count * _steering.FrequencyPenalty + _steering.PresencePenalty);
        foreach (var id in _steering.IgnoreEos ? _ends : [])
            _logits[id] = float.NegativeInfinity;
    }

    private int? Draw(SamplingOptions options, double uniform)
    {
        var max = TensorPrimitives.Max<float>(_logits);
        if (float.IsNegativeInfinity(max))
            return null;
        if (_steering.MinP > 0 && max + options.Temperature * Math.Log(_steering.MinP) is var least)
            for (var id = 0; id < _logits.Length; id++)
                if (_logits[id] < least)
                    _logits[id] = float.NegativeInfinity;
        return _sampler.Draw(_logits, options, uniform).Token;
    }

    // Most special tokens have no text, and would let the model stand still.
    private bool Allows(GrammarState state, int id) =>
        _spelled.BytesOf(id) is { Length: > 0 } bytes && !_ends.Contains(id) ? state.After(bytes) is not null
            : state.IsComplete && _ends.Contains(id);

    private sealed class Chooser(SteeredDraws draws, SamplingOptions options) : ITokenChooser
    {
        private readonly Dictionary<int, int> _counts = [];
        private readonly CallWatch? _watch = draws._newWatch?.Invoke();
        private GrammarState? _state = draws._start;

        public int? Choose(ReadOnlySpan<float> logits, double uniform)
        {
            Prepare(logits);
            var token = draws.Draw(options, uniform);
            // Most tokens fit, so the vocabulary is searched only after one that does not. A second draw among those that fit gives each
            // the probability that a single draw among them would.
            if (_state is { } state && token is { } drawn && !draws.Allows(state, drawn))
            {
                Prepare(logits);
                for (var id = 0; id < logits.Length; id++)
                    if (!draws.Allows(state, id))
                        draws._logits[id] = float.NegativeInfinity;
                token = draws.Draw(options, CounterRandom.Uniform(BitConverter.DoubleToUInt64Bits(uniform), 0));
            }
            if (token is { } chosen)
            {
                _counts[chosen] = _counts.GetValueOrDefault(chosen) + 1;
                _state = _watch is null ? _state?.After(draws._spelled.BytesOf(chosen)) : _watch.After(draws._spelled.BytesOf(chosen));
            }
            return token;
        }

        private void Prepare(ReadOnlySpan<float> logits)
        {
            logits.CopyTo(draws._logits);
            draws.Penalize(_counts);
        }
    }
}
