import Syscalls
import Testing

@testable import ClusterPeers

@Suite struct IncomingFramesTests {
    private func framed(_ body: [UInt8], size: Int? = nil) -> [UInt8] {
        [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: (size ?? body.count) >> $0) } + body
    }

    /// Receives the bytes, at most `step` at a time.
    private func frames(
        in bytes: [UInt8], step: Int = .max, _ incoming: inout IncomingFrames
    ) throws -> [PeerFrame] {
        var rest = bytes[...]
        var found: [PeerFrame] = []
        while !rest.isEmpty {
            _ = try incoming.fill { room in
                let count = min(step, room.byteCount, rest.count)
                for index in 0..<count {
                    room.storeBytes(
                        of: rest.removeFirst(), toByteOffset: index, as: UInt8.self)
                }
                return count
            }
            while case .frame(let frame) = incoming.next() { found.append(frame) }
        }
        return found
    }

    @Test(arguments: [1, 7, 5000, .max])
    func `frames come whole, and stay as they are while somebody holds them`(step: Int) throws {
        var incoming = IncomingFrames()
        let bodies = [20, 9000, 30, 4092].map { count in
            (0..<count).map { UInt8(($0 + count) % 251) }
        }
        let found = try frames(in: bodies.flatMap { framed($0) }, step: step, &incoming)
        #expect(found.map { Array($0.bytes) } == bodies)
    }

    @Test func `a size alone gets no memory`() throws {
        var incoming = IncomingFrames()
        #expect(try frames(in: framed([1, 2], size: 90 << 20), step: 1, &incoming).isEmpty)
        #expect(incoming.capacity == 4 << 10)
    }

    @Test func `the memory of a large frame is kept until many small ones have come`() throws {
        var incoming = IncomingFrames()
        _ = try frames(in: framed(Array(repeating: 1, count: 100_000)), &incoming)
        for _ in 0...100 {
            #expect(incoming.capacity > 100_000)
            _ = try frames(in: framed(Array(repeating: 2, count: 20)), &incoming)
        }
        #expect(incoming.capacity == 4 << 10)
    }
}
