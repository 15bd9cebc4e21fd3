import CloudCredentials
import HttpClient

/// What a response must contain to count as a success.
///
/// The status is not enough: a server may fail after it has sent 200.
enum S3Expectation: Equatable {
    /// Anything but the description of an error.
    case status
    /// The header `ETag` of a part that was stored.
    case tag
    /// The size of an object, in the reply to HEAD.
    case size
    /// A whole XML document, with this element if it is not nil.
    case document(String?)
    /// These bytes of an object.
    case bytes(Range<Int>)

    /// Whether a reply with a status below 300 has all of it.
    func isWhole(_ reply: HttpReply) -> Bool {
        switch self {
        case .status: return XmlText(reply.body).root != "Error"
        case .tag: return reply.header("etag") != nil && Self.status.isWhole(reply)
        case .size:
            // An empty response also has the length 0, so only an ETag proves that the object is empty.
            return reply.length.map { $0 > 0 || reply.header("etag") != nil } ?? false
        case .document(let element):
            let text = XmlText(reply.body)
            guard let root = text.root, root != "Error" else { return false }
            return element.map { text[$0] != nil } ?? root.hasSuffix("Result")
        case .bytes(let range):
            // A server may ignore the range. That is fine if it is the whole object.
            let start = reply.status == 206 ? reply.part?.start ?? range.lowerBound : 0
            return start == range.lowerBound && reply.body.count == range.count
        }
    }

    /// Classifies a response that is incomplete but describes no error.
    func outcome(onIncomplete reply: HttpReply) -> S3Outcome {
        if case .bytes(let range) = self {
            // An object is damaged only if the server says how long it is.
            let isAll = reply.status == 200 && !reply.body.isEmpty && reply.header("etag") != nil
            if let size = isAll ? reply.length : reply.part?.total {
                if size < range.upperBound {
                    return .failed(.damaged("the object ends before byte \(range.upperBound)"))
                }
                if isAll { return .failed(.refused("the server sends more than was asked for")) }
            }
        }
        return .retry(
            "the server answers \(reply.status), but its answer is incomplete", pause: nil)
    }
}

extension HttpReply {
    /// The header `Content-Length`.
    var length: Int? { header("content-length").flatMap { Int($0) } }

    /// The header `Content-Range`, such as `bytes 0-99/1000`.
    fileprivate var part: (start: Int?, total: Int?)? {
        let words = header("content-range")?.split { " -/".contains($0) } ?? []
        return words.count == 4 ? (Int(words[1]), Int(words[3])) : nil
    }
}
