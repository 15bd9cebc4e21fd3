import Kerberos
import Scheduling
import Security
import Syscalls

/// Gets Kerberos tickets for the thread of ``Peers``.
///
/// A KDC may be slow, so each login begins on a thread of its own.
final class PeerTickets {
    /// A login with its first token.
    typealias Begun = Result<SaslClient, KerberosError>

    private let inbox: PeerInbox
    private var waiting: [(id: Int, host: String, done: (Begun) -> Void)] = []
    private var lastID: Int = 0
    /// Recent failures, cached because nodes reconnect at once and should not query the KDC each time.
    private var failures: [(host: String, error: KerberosError, end: Instant)] = []

    /// After a failed login at a host, further attempts get the same error for this long.
    private static let pauseMs: Int64 = 1000
    /// The limit on logins that wait for a KDC at the same time, each on a thread of its own.
    private static let maxThreads: Int = 64

    init(_ inbox: PeerInbox) { self.inbox = inbox }

    /// Begins a login at a host; `done` may be called at once.
    func begin(
        _ login: KerberosCredentials, at host: String, now: Instant,
        _ done: @escaping (Begun) -> Void
    ) {
        failures = failures.filter { now < $0.end }
        if let failure = failures.first(where: { $0.host == host }) {
            return done(.failure(failure.error))
        }
        guard waiting.count < Self.maxThreads else {
            return done(.failure(KerberosError("too many authentications wait for the KDC")))
        }
        lastID += 1
        waiting.append((lastID, host, done))
        do throws(Errno) {
            try ThreadGroup.startDetached(name: "strom-kerberos") { [inbox, lastID] in
                let begun = Begun { () throws(KerberosError) in
                    try SaslClient.kerberos(login, at: host)
                }
                inbox.postIfRunning(.ticket(lastID, begun))
            }
        } catch {
            finish(lastID, .failure(KerberosError("\(error)")), now: now)
        }
    }

    /// Passes on what the other thread has got.
    func finish(_ id: Int, _ begun: Begun, now: Instant) {
        guard let place = waiting.firstIndex(where: { $0.id == id }) else { return }
        let (_, host, done) = waiting.remove(at: place)
        if case .failure(let error) = begun {
            failures.append((host, error, now.advanced(byMilliseconds: Self.pauseMs)))
        }
        done(begun)
    }
}
