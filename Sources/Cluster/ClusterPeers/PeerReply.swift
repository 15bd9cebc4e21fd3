package import KafkaMessages

/// The response to a request, with the frame in which its records lie.
package struct PeerReply<Response: ResponseMessage>: Sendable {
    package let response: Response
    private let frame: ArraySlice<UInt8>

    /// Makes a reply; the ranges of ``KafkaMessages/Records/inFrame(_:)`` are relative to `frame`.
    package init(_ response: Response, frame: ArraySlice<UInt8> = []) {
        self.response = response
        self.frame = frame
    }

    /// Returns the bytes of records in the response.
    package func bytes(of records: Records) -> ArraySlice<UInt8> {
        switch records {
        case .inFrame(let range): frame.dropFirst(range.lowerBound).prefix(range.count)
        case .bytes(let bytes): bytes[...]
        case .null, .spliced: []
        }
    }
}

/// Why a request has no response.
package enum PeerFailure: Error, Hashable, Sendable {
    /// The node's machine refused the connection: no process listens there.
    case refused
    /// There is no connection, or it was closed before the response came.
    case disconnected
    case timedOut
    /// The host name has no address.
    case unresolved
    /// The node with this id answers at the address, and not the one that was meant.
    case otherNode(Int32)
    /// A node of another cluster answers at the address.
    case otherCluster
    /// The node does not know the API in a version that this one can use.
    case unsupported
    /// The node sent bytes that are no response. The connection is closed.
    case malformed
}
