namespace SelfJudge.Modeling.Tensors;

/// <summary>Records work on a device, so that it can be repeated without the host. Disposing it ends all its recordings.</summary>
internal interface IGraphRecorder : IDisposable
{
    /// <summary>Does the work once, and returns what does it again on the same memory.</summary>
    /// <param name="work">It must neither upload nor download, and must leave its results in tensors that existed before.</param>
    Action Record(Action work);
}
