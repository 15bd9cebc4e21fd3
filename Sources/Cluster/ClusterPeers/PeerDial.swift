import EventLoop
import Syscalls
import TLS

/// Connects to the first address of a node that accepts a connection.
///
/// The hosts are resolved in order, and their addresses are tried one at a time. The result is `.refused` only if every
/// usable address refused, because callers take a refusal as evidence that the node's process has ended.
final class PeerDial {
    private let loop: EventLoop
    private let names: PeerNames
    private let security: ConnectionSecurity
    private let done: (Result<PeerSocket, PeerFailure>) -> Void
    /// Host names and literal addresses that were not resolved yet.
    private var hosts: ArraySlice<PeerAddress>
    /// The host whose addresses are tried.
    private(set) var host: PeerAddress?
    private var addresses: ArraySlice<SocketAddress> = []
    /// The address that was tried last.
    private var address: SocketAddress?
    private var attempt: PeerSocket?
    private var timer: TimerToken?
    private var isCancelled = false
    private var wasRefused = false
    /// The last failure other than a refused connection.
    private var otherFailure: PeerFailure?

    /// The timeout per address; it leaves time for the kernel to resend a lost SYN, which it does after one second.
    private static let timeoutMs: Int64 = 3_000
    /// Errors of addresses that this machine cannot use, such as those of IPv6 without a route.
    ///
    /// 101 is ENETUNREACH.
    private static let unusable: [Errno] = [
        .noAddressFamily, .addressNotAvailable, Errno(rawValue: 101),
    ]

    /// Prepares a connection; `done` is called once after ``start()``, and once after each ``skip(_:)``.
    init(
        _ hosts: [PeerAddress], on loop: EventLoop, names: PeerNames, security: ConnectionSecurity,
        done: @escaping (Result<PeerSocket, PeerFailure>) -> Void
    ) {
        self.hosts = hosts[...]
        self.loop = loop
        self.names = names
        self.security = security
        self.done = done
    }

    func start() { tryNext() }

    /// The host name and the address of the connection; nil for a literal address.
    var resolution: (name: PeerAddress, address: SocketAddress)? {
        guard let host, let address, IPAddress(host.host) == nil else { return nil }
        return (host, address)
    }

    /// Goes on with the next address, because the connection leads to another node.
    func skip(_ failure: PeerFailure) {
        otherFailure = failure
        tryNext()
    }

    /// Gives up; `done` is not called any more.
    func cancel() {
        isCancelled = true
        endAttempt()
    }

    private func tryNext() {
        guard !isCancelled else { return }
        if let address = addresses.popFirst() { return connect(to: address) }
        guard let host = hosts.popFirst() else { return done(.failure(failure)) }
        self.host = host
        names.resolve(host) { [weak self] found in
            guard let self else { return }
            if found.isEmpty { otherFailure = .unresolved }
            addresses = found[...]
            tryNext()
        }
    }

    /// A node has ended only if nobody listens at any of its addresses.
    private var failure: PeerFailure {
        otherFailure ?? (wasRefused ? .refused : .disconnected)
    }

    private func connect(to address: SocketAddress) {
        self.address = address
        do throws(Errno) {
            let tls = security.tls?.renewed(now: loop.now)
            let socket = try PeerSocket(
                connectingTo: address, on: loop, tls: tls.map { ($0, host?.host ?? "") })
            attempt = socket
            socket.notify = { [weak self] event in self?.finishAttempt(event) }
            timer = loop.schedule(at: loop.now.advanced(byMilliseconds: Self.timeoutMs)) {
                [weak self] in
                self?.endAttempt()
                self?.otherFailure = .timedOut
                self?.tryNext()
            }
        } catch {
            note(error)
            tryNext()
        }
    }

    private func finishAttempt(_ event: PeerSocket.Event) {
        if case .connected = event, let socket = attempt {
            attempt = nil
            endAttempt()
            return done(.success(socket))
        }
        if case .notSecure(let reason) = event, let host { security.failed(host, reason) }
        if case .closed(let error?) = event { note(error) } else { otherFailure = .disconnected }
        endAttempt()
        tryNext()
    }

    private func note(_ error: Errno) {
        if error == .connectionRefused {
            wasRefused = true
        } else if !Self.unusable.contains(error) {
            otherFailure = .disconnected
        }
    }

    private func endAttempt() {
        attempt?.close()
        attempt = nil
        if let timer { loop.cancel(timer) }
        timer = nil
    }
}
