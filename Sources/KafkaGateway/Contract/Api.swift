package import KafkaMessages
package import KafkaProtocol

/// An API of the Kafka protocol that this broker answers.
///
/// A request is served in two steps. `begin` runs at once, in the order in which requests arrive, and does everything
/// that depends on that order. If the response needs a later event, such as a commit, `begin` returns a ``Waiting``
/// value. Neither step may block, because the loop serves many connections. A request that may take long takes both
/// steps on a worker, with copies of the loop's context and of the connection (`ApiTable+Workers.swift`).
package protocol Api: SendableMetatype {
    associatedtype Request: RequestMessage

    /// The key by which the wire names it.
    static var key: ApiKey { get }

    /// The versions answered, oldest and newest included.
    static var versions: ClosedRange<Int16> { get }

    /// The versions that ApiVersions advertises; they differ from ``versions`` only for Produce (0...13).
    static var announced: ClosedRange<Int16> { get }

    /// Whether only the active controller can answer the request.
    ///
    /// Other brokers pass it on.
    static func isForController(_ request: Request) -> Bool

    /// Whether this broker refuses a request for the controller itself, and does not pass it on.
    static func isRefusedByBroker(_ request: Request, in context: RequestContext) -> Bool

    /// The bytes of the request's names, each counted once for every partition that is listed under it.
    ///
    /// An API has this if it hashes or copies a name for each partition. The result is limited like the size of a reply.
    static func repeatedNameBytes(of request: Request) -> Int

    /// Whether the request may take long although it is small, so that a worker must serve it.
    static func isSlow(_ request: Request) -> Bool

    /// How many topics and partitions the request names; an API has this if its requests cannot leave their loop.
    static func mentionCount(of request: Request) -> Int

    /// Takes out of a request what its client may not do.
    ///
    /// It runs before anything else looks at the request's contents, and only where there is an authorizer. What
    /// the API requires stands in its row of the ``ApiTable``.
    ///
    /// - Returns: nil where the client may do all of it.
    static func authorize(
        _ request: inout Request, _ access: Access
    ) -> Refusal<Request.Response>?

    /// Takes the first step.
    ///
    /// Ranges in the request (`Records`) count from the beginning of `frame`, in which the leader
    /// patches base offset and epoch. The frame is gone when this returns.
    static func begin(
        _ request: Request, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome
}

extension Api {
    package static var announced: ClosedRange<Int16> { versions }

    package static func isForController(_ request: Request) -> Bool { false }

    package static func repeatedNameBytes(of request: Request) -> Int { 0 }

    package static func isSlow(_ request: Request) -> Bool { false }

    package static func mentionCount(of request: Request) -> Int { 0 }

    package static func isRefusedByBroker(_ request: Request, in context: RequestContext) -> Bool {
        false
    }
}
