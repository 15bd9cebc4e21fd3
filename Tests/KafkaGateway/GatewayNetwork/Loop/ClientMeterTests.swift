import Bytes
import Syscalls
import Testing

@testable import GatewayNetwork

@Suite struct ClientMeterTests {
    private func connection() -> MeteredConnection { MeteredConnection(from: .loopback4) }

    /// Counts a request of a client that took so many milliseconds.
    private func serve(
        _ id: String, milliseconds: Int64, at now: Instant, on connection: MeteredConnection,
        _ meter: inout ClientMeter
    ) {
        var writer = ByteWriter()
        writer.write(18 as Int32)
        writer.write(7 as Int32)
        writer.write(Int16(id.utf8.count))
        writer.write(id)
        writer.write("the body")
        let use = meter.use(of: writer.buffer.bytes, on: connection, at: now)
        use.serve(byteCount: 100, from: now, to: now.advanced(byMilliseconds: milliseconds))
    }

    @Test func `a connection may have several client ids`() {
        var meter = ClientMeter()
        let one = connection()
        let now = Instant(nanoseconds: 0)
        for id in ["a", "b", "a", String(repeating: "x", count: 500)] {
            serve(id, milliseconds: 1, at: now, on: one, &meter)
        }
        let figures = meter.busiest(10, at: now)
        #expect(figures[.init(id: "a", address: "127.0.0.1")]?.requests == 2)
        #expect(Set(figures.keys.map(\.id.count)) == [1, 128])
    }

    @Test func `however many ids there are, only the busiest are remembered`() {
        var meter = ClientMeter()
        let busy = connection()
        let idle = connection()
        var now = Instant(nanoseconds: 0)
        serve("early", milliseconds: 500, at: now, on: idle, &meter)
        now = now.advanced(byMilliseconds: 3_600_000)
        serve("busy", milliseconds: 50, at: now, on: busy, &meter)
        for number in 0..<5000 {
            serve("\(number)", milliseconds: 1, at: now, on: connection(), &meter)
        }
        #expect(meter.busiest(1, at: now).keys.map(\.id) == ["busy"])
        #expect(meter.busiest(5000, at: now).count <= ClientMeter.limit)
        // It was forgotten, for it did nothing for an hour.
        serve("early", milliseconds: 1, at: now, on: idle, &meter)
        let early = meter.busiest(5000, at: now)[.init(id: "early", address: "127.0.0.1")]
        #expect(early?.requests == 1)
    }
}
