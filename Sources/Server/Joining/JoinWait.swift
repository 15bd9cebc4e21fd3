import KafkaClient
import Syscalls
import Telemetry

/// The wait of a new node for the cluster of `--join`, whose nodes may start later than this one.
///
/// The wait has a time limit, because a wrong address cannot be told apart from a node that has not started yet.
struct JoinWait {
    let limitMs: Int64
    /// Called only once the settings are known to be valid.
    let log: () -> Log

    static let setting = "initial.broker.registration.timeout.ms"
    /// How often the wait is logged: enough to show that the node lives, without filling the log.
    private static let noticeMs: Int64 = 10_000
    /// Bounds one attempt, so that an address that does not answer cannot use up the whole wait.
    private static let attemptMs: Int32 = 5_000

    /// Asks for the ids of the cluster and of its nodes, until an answer comes or the time is up.
    func members(
        at addresses: [BootstrapAddress], as identity: ClientIdentity, _ security: ClientSecurity
    ) throws(ClientError) -> (id: String, nodes: Set<Int32>) {
        var nextNotice = Instant.now()
        let deadline = nextNotice.advanced(byMilliseconds: limitMs)
        while true {
            do throws(ClientError) {
                return try KafkaClient(
                    bootstrap: addresses, identity: identity, security: security,
                    timeoutMs: Self.attemptMs
                ).members()
            } catch {
                let now = Instant.now()
                guard Self.canPass(error), now < deadline else { throw error }
                if now >= nextNotice {
                    nextNotice = now.advanced(byMilliseconds: Self.noticeMs)
                    log().info(
                        "waiting for the cluster of --join",
                        [
                            "nodes": addresses.map(\.description).joined(separator: ","),
                            "reason": error.message,
                            "secondsLeft": "\((deadline.milliseconds(since: now) + 999) / 1_000)",
                        ])
                }
                Thread.sleep(milliseconds: 200)
            }
        }
    }

    /// Whether the error may end once the other nodes have started.
    ///
    /// This includes an unknown host, because a container's name does not resolve before the container runs.
    static func canPass(_ error: ClientError) -> Bool {
        switch error {
        case .notReachable, .noSuchAddress: true
        default: error.isRetriable
        }
    }
}
