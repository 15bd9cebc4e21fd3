package import KafkaMessages
package import KafkaProtocol
package import LogEngine

/// Everything that an API needs to know about a request, apart from its body.
package struct RequestContext {
    /// What the request's loop holds: the broker, the image, the time.
    package let loop: LoopContext
    package private(set) var header: RequestHeader
    /// The connection by which it came.
    package let connection: ConnectionInfo
    /// For how long the client must send nothing more after the answer: what its quotas say.
    package private(set) var throttleMs: Int32 = 0
    /// What is changed in the answer, where the client may not see or do everything.
    var amendment: Amendment?

    package var version: Int16 {
        header.apiVersion
    }

    /// Throttles the client for at least so long: of several quotas the longest time counts.
    package mutating func throttle(_ milliseconds: Int32) {
        throttleMs = max(throttleMs, milliseconds)
    }

    /// Drops the client id, which may be long, before a ``Waiting`` keeps the context.
    package mutating func forgetClient() {
        header = RequestHeader(
            apiKey: header.apiKey, apiVersion: header.apiVersion,
            correlationID: header.correlationID, clientID: nil)
    }

    /// What a ``Waiting`` keeps to make its reply later.
    package var replyHeader: ReplyHeader {
        ReplyHeader(
            apiKey: header.apiKey, apiVersion: header.apiVersion,
            correlationID: header.correlationID, throttleMs: throttleMs, amendment: amendment)
    }

    /// Encodes a reply in the version of the request; see ``ReplyHeader``.
    package func reply<Message: ResponseMessage>(
        _ message: Message, slices: [FileSlice] = []
    ) -> Reply {
        replyHeader.reply(message, slices: slices)
    }
}
