/// How long the bytes of an append may stay out of their segment, which depends on when somebody is told of them.
///
/// These are the states of appended bytes:
///
///     append ─┬─► held ────────► written ─┬─────────────────► synced
///             ├────────────────►    ▲     └─► journaled ────►
///             └─► deferred ─────────┴───────►
///
/// | state | where the bytes are | readers see them | they survive |
/// |---|---|---|---|
/// | held | in a buffer, until ``PartitionLog/writeHeld()`` ends the loop's turn | no | nothing |
/// | deferred | in the tail of a ``BufferedFile``, until that is large | yes | nothing |
/// | written | in the page cache | yes | a kill |
/// | journaled | written or deferred, and also in the synced ``Journal`` | yes | a power loss |
/// | synced | in their segment on the disk | yes | a power loss |
///
/// A policy only allows a state. Bytes are written at once if they are many, or if the disk has no room reserved.
package enum WritePolicy: Sendable {
    /// The bytes are written on return.
    case immediate
    /// The caller calls ``PartitionLog/writeHeld()`` before anybody is told, as for acks=1.
    case held
    /// Nobody is told before the sync, as for a follower's copy.
    case deferred
    /// Both are true, as for acks=all.
    case deferredOrHeld

    var mayHold: Bool { self == .held || self == .deferredOrHeld }
    var mayDefer: Bool { self == .deferred || self == .deferredOrHeld }
}
