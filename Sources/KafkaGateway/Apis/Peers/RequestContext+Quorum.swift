import Configuration
import KafkaMessages
import LogEngine

extension RequestContext {
    /// Waits for the answer of the metadata quorum, as long as a request may take.
    func awaitQuorum<Response: ResponseMessage>(
        _ begin: (Answer<Response>) -> Void, late: @escaping () -> Response
    ) -> Outcome {
        let header = replyHeader
        return AwaitedAnswer.outcome(
            in: self, within: loop.configuration.requests.timeoutMs, begin
        ) { header.reply($0 ?? late()) }
    }

    /// Waits for an answer of the metadata quorum that has a part of a file.
    func awaitQuorum<Response: ResponseMessage>(
        _ begin: (Answer<(Response, FileSlice?)>) -> Void, late: @escaping () -> Response
    ) -> Outcome {
        let header = replyHeader
        return AwaitedAnswer.outcome(
            in: self, within: loop.configuration.requests.timeoutMs, begin
        ) { answer in
            guard let (response, slice) = answer else { return header.reply(late()) }
            return header.reply(response, slices: slice.map { [$0] } ?? [])
        }
    }
}
