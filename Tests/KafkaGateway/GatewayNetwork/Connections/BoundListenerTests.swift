import EventLoop
import Configuration
import GatewayNetwork
import Syscalls
import Testing

@Suite struct BoundListenerTests {
    private func endpoint(_ host: String, port: UInt16 = 0) -> ListenerEndpoint {
        ListenerEndpoint(name: "PLAINTEXT", security: .plaintext, host: host, port: port)
    }

    @Test func `localhost is reached over both versions of IP by the same port`() throws {
        let listener = try BoundListener(endpoint("localhost"), SocketOptions(backlog: 16))
        #expect(listener.address.ip == .loopback4)
        #expect(listener.address.port > 0)
        for socket in listener.sockets {
            #expect(socket.address.port == listener.address.port)
            _ = try Socket.connected(to: socket.address, timeoutMs: 5000)
        }
    }

    @Test(arguments: ["", "0.0.0.0", "::"])
    func `every wildcard takes connections over both versions of IP`(host: String) throws {
        let listener = try BoundListener(endpoint(host), SocketOptions(backlog: 16))
        #expect(listener.address.ip == .loopback4)
        for ip in [IPAddress.loopback4, .loopback6] {
            let address = SocketAddress(ip: ip, port: listener.address.port)
            _ = try Socket.connected(to: address, timeoutMs: 5000)
        }
    }

    @Test(arguments: [
        ("broker1", ["127.0.1.1"], true), ("broker1", ["::1", "127.0.1.1"], true),
        ("broker1", ["127.0.1.1", "10.0.0.1"], false), ("localhost", ["127.0.0.1"], false),
        ("127.0.0.2", ["127.0.0.2"], false), ("", ["::"], false),
    ])
    func `a machine's name may hide a loopback address`(
        host: String, addresses: [String], isHidden: Bool
    ) {
        #expect(
            BoundListener.isHidden(host, at: addresses.compactMap { IPAddress($0) }) == isHidden)
    }

    @Test func `two listeners may share a port, one for each version of IP`() throws {
        let first = try BoundListener(
            endpoint("0.0.0.0"), SocketOptions(backlog: 16), isHalf: true)
        let second = try BoundListener(
            endpoint("::", port: first.address.port), SocketOptions(backlog: 16), isHalf: true)
        #expect(second.sockets[0].address.ip == .any6)
    }

    @Test func `spare ports are open too, unless another process has them`() throws {
        let other = try BoundListener(endpoint(""), SocketOptions(backlog: 16))
        let free = try BoundListener(endpoint(""), SocketOptions(backlog: 16)).address.port
        let listener = try BoundListener(
            endpoint(""), SocketOptions(backlog: 16), sparePorts: [other.address.port, free])
        #expect(listener.sockets.map(\.address.port) == [listener.address.port, free])
    }

    @Test func `the settings say what its sockets are set to`() {
        var configuration = BrokerConfiguration()
        configuration.connections.listenBacklogSize = 7
        configuration.connections.sendBufferBytes = 30_000
        configuration.connections.receiveBufferBytes = -1
        let options = SocketOptions(configuration)
        #expect(options.backlog == 7)
        #expect(options.buffers == SocketBuffers(send: 30_000))
        #expect(SocketOptions(backlog: 0).backlog == 1)
    }

    @Test func `a taken port is told in one sentence`() throws {
        let first = try BoundListener(endpoint("127.0.0.1"), SocketOptions(backlog: 16))
        let port = first.address.port
        let failure = #expect(throws: BindFailure.self) {
            try BoundListener(endpoint("127.0.0.1", port: port), SocketOptions(backlog: 16))
        }
        #expect(
            failure?.description
                == "cannot listen on PLAINTEXT://127.0.0.1:\(port): port \(port) is in use by another process"
        )
    }

    @Test func `an address of another machine is refused in the kernel's words`() {
        let failure = #expect(throws: BindFailure.self) {
            try BoundListener(endpoint("192.0.2.1"), SocketOptions(backlog: 16))
        }
        #expect(failure?.reason == .refused(.addressNotAvailable))
    }
}
