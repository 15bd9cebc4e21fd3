import Bytes
import ClusterBroker
import ClusterController
package import KafkaMessages
package import KafkaProtocol
import Security
import Syscalls

/// Envelope (key 58): a client's request that another broker passes to the controller (KIP-590).
package enum Envelope: Api {
    package static let key = ApiKey.envelope
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: EnvelopeRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard context.broker.controller.isActive else {
            return .reply(context.reply(refusal(.notController)))
        }
        guard let client = client(of: request, in: context) else {
            return .reply(context.reply(refusal(.invalidRequest)))
        }
        var bytes = ByteBuffer(capacity: request.requestData.count)
        unsafe bytes.append(request.requestData.span.bytes)
        var inner = bytes.mutableBytes
        switch context.loop.table.begin(&inner, in: context.loop, on: client) {
        case .reply(let reply): return .reply(wrap(reply, context.replyHeader, in: context.loop))
        case .wait(let waiting):
            return .wait(WrappedWait(waiting: waiting, header: context.replyHeader))
        case .later: return .later
        case .forward: return .reply(context.reply(refusal(.notController)))
        case .close where !context.loop.isServing:
            // A node can lead the quorum before it serves requests. NOT_CONTROLLER makes the forwarding broker retry.
            return .reply(context.reply(refusal(.notController)))
        case .silence, .silenceAndPause, .close:
            return .reply(context.reply(refusal(.invalidRequest)))
        }
    }

    /// Reconstructs the original client's address and principal; nil if the envelope's fields are malformed.
    private static func client(
        of request: EnvelopeRequest, in context: RequestContext
    ) -> ConnectionInfo? {
        guard let address = IPAddress(bytes: request.clientHostAddress) else { return nil }
        let info = ConnectionInfo(
            listener: context.connection.listener, localAddress: context.connection.localAddress,
            peerAddress: SocketAddress(ip: address, port: 0))
        info.isForwarded = true
        guard let principal = request.requestPrincipal else { return info }
        var reader = ByteReader(unsafe principal.span.bytes)
        let version = reader.read(Int16.self)
        guard DefaultPrincipalData.versions.contains(version),
            let data = try? DefaultPrincipalData(from: &reader, version: version)
        else { return nil }
        info.principal = Principal(
            type: data.type, name: data.name, groups: UserGroups(encoded: data.groups))
        info.usesToken = data.tokenAuthenticated
        return info
    }

    private static func refusal(_ code: ErrorCode) -> EnvelopeResponse {
        EnvelopeResponse(errorCode: code.rawValue)
    }

    /// Wraps the inner response, without its length prefix, in an Envelope response.
    ///
    /// If this node lost the controller role while it handled the request, the envelope fails with NOT_CONTROLLER, so
    /// that the forwarding broker retries at the new controller.
    fileprivate static func wrap(
        _ reply: Reply, _ header: ReplyHeader, in loop: LoopContext
    ) -> Reply {
        let codes = reply.errors.map { ErrorCode(rawValue: $0.code) }
        let isOverruled = codes.contains(.requestTimedOut) && !loop.broker.controller.isActive
        guard !codes.contains(.notController), !isOverruled else {
            return header.reply(refusal(.notController))
        }
        // No broker forwards a fetch.
        guard reply.slices.isEmpty else { return header.reply(refusal(.invalidRequest)) }
        let response: EnvelopeResponse = .init(responseData: reply.contents)
        return header.reply(response)
    }

    /// The wait of the inner request, whose response is wrapped when it is ready.
    private struct WrappedWait: WaitingDecorator {
        var waiting: any Waiting
        let header: ReplyHeader

        mutating func finish(in loop: LoopContext) -> Reply? {
            waiting.finish(in: loop).map { wrap($0, header, in: loop) }
        }
    }
}
