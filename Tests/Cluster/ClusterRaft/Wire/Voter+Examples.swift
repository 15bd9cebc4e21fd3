import Bytes

@testable import Raft

extension Voter {
    /// A voter with a directory and a listener of its own.
    static func example(_ id: Int32) -> Voter {
        Voter(
            key: ReplicaKey(
                id: NodeID(rawValue: id), directory: DirectoryID(high: UInt64(id), low: 7)),
            endpoints: [
                VoterEndpoint(listener: "CONTROLLER", host: "n\(id)", port: 9090 + UInt16(id))
            ],
            versions: 0...1)
    }
}

extension RawSpan {
    /// The bytes as hexadecimal digits.
    var hex: String {
        var text = ""
        for index in byteOffsets {
            let byte = unsafe unsafeLoad(fromByteOffset: index, as: UInt8.self)
            text += (byte < 16 ? "0" : "") + String(byte, radix: 16)
        }
        return text
    }
}
