import Bytes
import KafkaMessages
import KafkaProtocol
import LogEngine
import ObjectStorage
import Relaying
import Security
import Syscalls

/// The client behind a relay's connection, as the target knows it.
final class RelayedClient {
    /// What the APIs see in the place of the relay's connection.
    let info: ConnectionInfo
    /// The only request that may begin next; nil once the client's connection must end.
    var nextSequence: Int64?
    /// The epoch in which its relay has taken its connection; -1 if the relay has none.
    var epoch: Int32 = -1
    /// A reply with plain records, which the relay takes piece by piece when it has the memory.
    var held: Reply?

    /// The largest such piece, for which a connection between brokers keeps a buffer.
    static let maxPieceBytes: Int = 128 << 10

    /// Returns nil if the address is malformed.
    init?(_ named: RelayRequest.Client, on connection: ConnectionInfo) {
        guard let address = IPAddress(bytes: named.hostAddress) else { return nil }
        info = ConnectionInfo(
            listener: named.listener, localAddress: connection.localAddress,
            peerAddress: SocketAddress(ip: address, port: named.port))
        info.relay = named.relayId
    }

    /// Returns the response that ends the client's connection, unless this frame may begin now (ZR1, ZR7).
    func refusal(ofFrame sequence: Int64, in loop: LoopContext) -> RelayResponse? {
        guard nextSequence == sequence else { return .hangUp }
        guard epoch >= 0, let relay = info.relay, let service = loop.relays,
            case let granted = service.links.epoch(grantedTo: relay), granted != epoch
        else { return nil }
        var response: RelayResponse = service.state(granting: granted)
        response.isLast = true
        return response
    }

    /// Begins the next frame, which has come in this way over the connection of `context`.
    func begin(
        _ bytes: inout [UInt8], by way: ZoneTraffic.Way, behind waitCount: Int = 0,
        in context: RequestContext
    ) -> Outcome {
        info.waitCount = context.connection.waitCount + waitCount
        info.relayedWay = way
        var span: MutableSpan<UInt8> = bytes.mutableSpan
        var frame: MutableRawSpan = unsafe span.mutableBytes
        let outcome: Outcome = context.loop.table.begin(&frame, in: context.loop, on: info)
        if case .later = outcome {
            context.loop.memory.isAwaited = true
            return outcome
        }
        nextSequence? &+= 1
        // The time for sending the replies counts against the client's quota, as on a connection of its own.
        context.connection.meter = info.meter
        return outcome
    }

    /// Returns the response that has the relay send again, as plain bytes, what this broker could not read from the store.
    ///
    /// Only the relay knows whether an object that is gone has merely expired.
    func response(
        to error: ObjectStoreError, of reading: FrameReading, _ store: RelayStore,
        in loop: LoopContext
    ) -> RelayResponse {
        nextSequence = nil
        var response: RelayResponse = RelayResponse()
        if epoch >= 0, error != .notFound, let relay = info.relay, let service = loop.relays {
            store.noteFailure(error.reason, moving: reading.storedByteCount, at: loop.now)
            response = service.state(granting: service.links.epoch(grantedTo: relay))
        }
        response.errorCode = ErrorCode.kafkaStorageError.rawValue
        response.errorMessage = error.reason
        return response
    }

    /// Returns a piece of the reply that is held back, and forgets the reply after its last one.
    func take(held range: Range<Int>) -> RelayResponse? {
        guard let reply = held, range.count <= Self.maxPieceBytes,
            let bytes = try? reply.read(range), bytes.count == range.count
        else { return nil }
        if range.upperBound == reply.byteCount { held = nil }
        var response: RelayResponse = RelayResponse()
        response.frame.append(plain: .bytes(bytes))
        return response
    }

    /// Takes what may have changed since the last request, as by a login.
    func update(_ named: RelayRequest.Client, from sequence: Int64) {
        nextSequence = sequence
        info.principal = Principal(
            type: named.principalType, name: named.principalName,
            groups: UserGroups(encoded: named.groups))
        info.usesToken = named.usesToken
        guard info.clientSoftwareName != named.softwareName else { return }
        info.clientSoftwareName = named.softwareName
        info.clientSoftwareVersion = named.softwareVersion
    }
}

extension Reply {
    /// Reads a range of the frame as it would be sent, with the parts of files.
    fileprivate func read(_ range: Range<Int>) throws(Errno) -> [UInt8] {
        var found: [UInt8] = []
        var sent: Int = 0
        /// Passes the next so many bytes of the frame, and returns those of them that are wanted.
        func pass(_ part: Range<Int>) -> Range<Int> {
            let shift: Int = part.lowerBound - sent
            sent += part.count
            return (range.lowerBound + shift..<range.upperBound + shift).clamped(to: part)
        }
        var position: Int = 0
        for (splice, slice) in zip(splices, slices) {
            found += bytes.array(in: pass(position..<splice.position))
            position = splice.position
            let wanted: Range<Int> = pass(slice.offset..<slice.offset + slice.count)
            if !wanted.isEmpty { found += try slice.file.bytes(in: wanted) }
        }
        return found + bytes.array(in: pass(position..<bytes.count))
    }
}

extension RelayedClient {
    /// Whether a reply ends the client's connection; the reason is logged here, because the relay does not learn it.
    func isEnded(by reply: Reply, in loop: LoopContext) -> Bool {
        guard let reason = reply.end else { return false }
        loop.closed.note(info, because: reason, now: loop.now)
        return true
    }
}
