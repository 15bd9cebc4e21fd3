import Configuration
import Syscalls

/// The end of a connection whose client could not log in.
///
/// It comes after `connection.failed.authentication.delay.ms`, so that passwords cannot be tried quickly (KIP-306).
struct SaslFailure: Waiting {
    let deadline: Instant
    let watched: [ObjectIdentifier] = []
    private let reply: Reply

    /// Answers with the reply and ends the connection; without one, only ends it.
    static func outcome(_ reply: Reply?, in context: RequestContext) -> Outcome {
        let reply = reply ?? .nothing
        reply.end = .login
        let delay = context.loop.configuration.connections.failedLoginDelayMs
        return .wait(
            SaslFailure(
                deadline: context.loop.now.advanced(byMilliseconds: delay), reply: reply))
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        loop.isDue(deadline) ? reply : nil
    }
}
