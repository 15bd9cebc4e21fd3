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
            !connection.isForwarded, connection.relay == nil, let service = loop.relays
        else { return refuse("it takes no relayed client at this listener", in: context) }
        service.networkBytes.add(4 + frame.byteCount)
        guard request.prober < 0 else {
            return .reply(
                context.reply(toRelay: service.state(granting: service.links.note(probe: request))))
        }
        guard let parts = service.parts(on: loop.broker.core) else {
            return refuse("it has no diskless topic", in: context)
        }
        if let range = request.frame.heldRange {
            return .reply(context.reply(toRelay: connection.relayed?.take(held: range) ?? .hangUp))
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
            return .reply(context.reply(toRelay: .hangUp))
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
        client.epoch = request.epoch
        var served: any Waiting =
            request.isBundle
            ? ServedBundle(request, reading, of: client, parts, context)
            : ServedFrame(request, reading, of: client, parts, context)
        return served.finish(in: loop).map(Outcome.reply) ?? .wait(served)
    }

    private static func refuse(_ reason: String, in context: RequestContext) -> Outcome {
        var response: RelayResponse = RelayResponse(.invalidRequest)
        response.errorMessage = reason
        return .reply(context.reply(toRelay: response))
    }
}

extension RequestContext {
    /// Encodes a response for a relay, and counts its bytes.
    func reply(toRelay response: RelayResponse, slices: [FileSlice] = []) -> Reply {
        let reply: Reply = reply(response, slices: slices)
        loop.relays?.networkBytes.add(reply.byteCount)
        return reply
    }
}

extension RelayResponse: CodedResponse {
    /// Has the relay end the client's connection.
    static var hangUp: RelayResponse {
        RelayResponse(isLast: true)
    }

    /// Adds the error codes of a reply, which the relay counts for its metrics.
    mutating func count(errorsOf reply: Reply) {
        for (code, count) in reply.errors {
            if !errors.contains(where: { $0.code == code }) {
                errors.append(Errors())
                errors[errors.count - 1].code = code
            }
            for index in errors.indices where errors[index].code == code {
                errors[index].count += Int32(clamping: count)
            }
        }
    }
}
