import KafkaProtocol
import Raft

extension QuorumAnswer {
    /// A response that makes no sense.
    static var malformed: QuorumAnswer {
        .reply(RaftReply(.rejected(.invalid), leadership: nil), payload: [])
    }

    /// The error of a whole response; nil if the code is 0.
    init?(topLevel errorCode: Int16) {
        guard errorCode != 0 else { return nil }
        self.init(.done, errorCode: errorCode)
    }

    /// The content, if the error code is 0, or the error.
    ///
    /// `replica` is the voter that the request was to change, if it was such a request.
    init(
        _ content: RaftReply.Content, errorCode: Int16, leadership: Leadership? = nil,
        about replica: ReplicaKey? = nil, payload: [UInt8] = []
    ) {
        let code = ErrorCode(rawValue: errorCode)
        let content = code == .none ? content : .rejected(RaftError(code, about: replica))
        let reply = RaftReply(content, leadership: leadership)
        if case .rejected = content {
            self = .reply(reply, payload: [])
        } else {
            self = .reply(reply, payload: payload)
        }
    }
}
