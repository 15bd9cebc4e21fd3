import Syscalls

/// Takes the answer to a request over HTTP, on any thread; the connection is suspended until then.
///
/// Only the first answer counts. A reply that is dropped without one answers 500.
package final class HttpReply: Sendable {
    private let receiver: Lock<(@Sendable (HttpAnswer) -> Void)?>
    /// Gives the request's slot to others, and takes one of those for long polls; it returns false if none is free.
    package let beginPoll: @Sendable () -> Bool

    /// `receiver` is called once, on the thread that answers.
    package init(
        beginPoll: @escaping @Sendable () -> Bool = { false },
        to receiver: @escaping @Sendable (HttpAnswer) -> Void
    ) {
        self.beginPoll = beginPoll
        self.receiver = Lock(receiver)
    }

    deinit { send(HttpAnswer(500, "the request was dropped without an answer")) }

    /// Answers without waiting for the client, and does no harm after the client has left or the listener has stopped.
    package func send(_ answer: HttpAnswer) {
        receiver.withLock { $0.take() }?(answer)
    }
}
