import Bytes
import ClusterBroker
import Configuration
package import KafkaMessages
package import KafkaProtocol
import LogEngine
import LogTier
import Relaying
import Security
import Syscalls
import Telemetry

/// Relay (key 10073, Strom's own): a frame of a client that is connected to a broker in another zone.
///
/// The frame is served as if the client had sent it here, with the client's principal, address and listener (ZR3). The
/// relay is trusted as with Envelope, and only at the listener between brokers.
package enum Relay: ClusterApi {
    package static let key: ApiKey = .relay
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: RelayRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let (connection, loop) = (context.connection, context.loop)
        guard connection.listener == loop.configuration.brokerListenerName,
            !connection.isForwarded, connection.relay == nil,
            let parts = loop.relays?.parts(on: loop.broker.core)
        else { return refuse("it takes no relayed client at this listener", in: context) }
        if let range = request.frame.heldRange {
            return .reply(context.reply(connection.relayed?.take(held: range) ?? .hangUp))
        }
        if let named = request.client {
            guard loop.securityProtocol(of: named.listener) == named.securityProtocol else {
                return refuse("it protects the listener \(named.listener) differently", in: context)
            }
            connection.relayed = connection.relayed ?? RelayedClient(named, on: connection)
            connection.relayed?.update(named, from: request.sequence)
        }
        // Otherwise an earlier frame was lost with another connection, or has not begun (ZR1).
        guard let client = connection.relayed, client.nextSequence == request.sequence else {
            return .reply(context.reply(RelayResponse.hangUp))
        }
        let bytes: RawSpan = frame.bytes
        let reading: FrameReading? = FrameReading(request.frame, isReply: false, parts.extents) {
            records in
            guard case .inFrame(let range) = records else { return [] }
            return unsafe bytes.extracting(range).withUnsafeBytes { unsafe Array($0)[...] }
        }
        let maxBytes: Int = min(
            loop.configuration.requests.maxBytes, loop.memory.ledger.maxRequestBytes)
        guard let reading, reading.byteCount <= maxBytes else {
            return refuse("a request is too large or malformed", in: context)
        }
        parts.places.noteRelay(at: loop.now)
        client.info.maxRecordBytes = max(Int(request.maxRecordBytes), 1)
        let served: ServedFrame = ServedFrame(request, reading, of: client, parts, context)
        return served.finish(in: loop).map(Outcome.reply) ?? .wait(served)
    }

    private static func refuse(_ reason: String, in context: RequestContext) -> Outcome {
        var response: RelayResponse = RelayResponse(.invalidRequest)
        response.errorMessage = reason
        return .reply(context.reply(response))
    }
}

extension RelayResponse: CodedResponse {
    /// Has the relay end the client's connection.
    static var hangUp: RelayResponse {
        var response: RelayResponse = RelayResponse()
        response.isLast = true
        return response
    }
}

/// The client behind a relay's connection, as the target knows it.
final class RelayedClient {
    /// What the APIs see in the place of the relay's connection.
    let info: ConnectionInfo
    /// The only request that may begin next; nil once the client's connection must end.
    var nextSequence: Int64?
    /// A reply with plain records, which the relay takes piece by piece when it has the memory.
    var held: Reply?

    /// The largest such piece, for which a connection between brokers keeps a buffer.
    static let maxPieceBytes: Int = 128 << 10

    /// Returns nil if the address is malformed.
    fileprivate init?(_ named: RelayRequest.Client, on connection: ConnectionInfo) {
        guard let address = IPAddress(bytes: named.hostAddress) else { return nil }
        info = ConnectionInfo(
            listener: named.listener, localAddress: connection.localAddress,
            peerAddress: SocketAddress(ip: address, port: named.port))
        info.relay = named.relayId
    }

    /// Returns a piece of the reply that is held back, and forgets the reply after its last one.
    fileprivate func take(held range: Range<Int>) -> RelayResponse? {
        guard let reply = held, range.count <= Self.maxPieceBytes,
            let bytes = try? reply.read(range), bytes.count == range.count
        else { return nil }
        if range.upperBound == reply.byteCount { held = nil }
        var response: RelayResponse = RelayResponse()
        response.frame.append(plain: .bytes(bytes))
        return response
    }

    /// Takes what may have changed since the last request, as by a login.
    fileprivate func update(_ named: RelayRequest.Client, from sequence: Int64) {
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
