import Bytes
package import KafkaMessages
import KafkaProtocol

/// The versions of each API that another node offers.
struct PeerVersions: Sendable {
    private var ranges: [Int16: ClosedRange<Int16>] = [:]

    /// The versions of an API; nil if the node does not have it.
    subscript(apiKey: Int16) -> ClosedRange<Int16>? { ranges[apiKey] }

    /// The newest version of a request that both nodes know, from `minimum` on; nil if there is none.
    func newest<Request: RequestMessage>(for request: Request, from minimum: Int16) -> Int16? {
        guard let offered = ranges[Request.apiKey] else { return nil }
        let newest: Int16 = min(offered.upperBound, Request.versions.upperBound)
        return newest >= max(offered.lowerBound, Request.versions.lowerBound, minimum)
            ? newest : nil
    }

    private init(_ response: ApiVersionsResponse) {
        for api in response.apiKeys where api.minVersion <= api.maxVersion {
            ranges[api.apiKey] = api.minVersion...api.maxVersion
        }
    }

    /// The request for the versions, which begins each connection.
    ///
    /// A node that does not know version 3 answers in version 0 with an error. It is then asked
    /// again in version 0 (KIP-511).
    struct Negotiation {
        private var version: Int16 = 3
        private let check: PeerCheck

        init(_ check: PeerCheck) { self.check = check }

        enum Outcome {
            case versions(PeerVersions, PeerCheck.Verdict)
            case askAgain(Negotiation)
            case failed(PeerFailure)
        }

        func frame(correlationID: Int32, clientID: String) -> ByteBuffer {
            PeerFrame.request(
                check.request, version: version, correlationID: correlationID, clientID: clientID)
        }

        func read(_ frame: PeerFrame) -> Outcome {
            // The error has the same place in all versions.
            var reader = ByteReader(unsafe frame.bytes.span.bytes)
            reader.skip(4)
            let code = ErrorCode(rawValue: reader.read(Int16.self))
            guard !reader.failed else { return .failed(.malformed) }
            if code == .unsupportedVersion, version > 0 {
                var next = self
                next.version = 0
                return .askAgain(next)
            }
            guard code == .none else { return .failed(.disconnected) }
            guard let response: ApiVersionsResponse = try? frame.response(version: version) else {
                return .failed(.malformed)
            }
            return .versions(PeerVersions(response), check.verdict(on: response))
        }
    }
}

extension Peers {
    /// The client software name of nodes in ApiVersions (KIP-511); the response then lists the inter-node APIs too.
    package static let softwareName = "strom-peer"
    /// The client id with which a node asks about a cluster before it takes part.
    package static let joiningClientID = "strom-join"
}

extension ApiVersionsRequest {
    /// The request of a node.
    package static var ofStrom: ApiVersionsRequest {
        ApiVersionsRequest(clientSoftwareName: Peers.softwareName, clientSoftwareVersion: "unknown")
    }
}
