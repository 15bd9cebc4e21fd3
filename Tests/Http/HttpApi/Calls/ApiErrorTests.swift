import Encoding
import KafkaClient
import KafkaProtocol
import SchemaClient
import Syscalls
import Testing

@testable import HttpApi

@Suite struct ApiErrorTests {
    private func refused(_ code: ErrorCode) -> ClientError {
        .refused(code, subject: "topic t", message: nil)
    }

    private func registry(_ status: Int) -> RegistryError {
        .refused(address: "r", status: status, code: status, message: "")
    }

    @Test func `each right that a broker refuses becomes 403`() {
        let codes: [ErrorCode] = [
            .topicAuthorizationFailed, .groupAuthorizationFailed, .clusterAuthorizationFailed,
            .transactionalIdAuthorizationFailed,
        ]
        for code in codes { #expect(ApiError(refused(code)).status == 403, "\(code)") }
    }

    @Test func `an error has its status in the API and its code in the REST Proxy`() {
        let cases: [(any Error, Int, Int)] = [
            (refused(.topicAuthorizationFailed), 403, 40301), (registry(403), 403, 40301),
            (ClientError.noSuchTopic("t"), 404, 40401), (ApiError(404, "no partition"), 404, 40402),
            (refused(.invalidTopicException), 400, 40002), (Failure("wrong"), 400, 400),
            (refused(.topicAlreadyExists), 409, 50002), (refused(.messageTooLarge), 413, 50002),
            (registry(409), 422, 42207), (registry(500), 503, 50003),
            (refused(.notEnoughReplicas), 503, 50003),
            (ClientError.timedOut(address: "b", api: .produce), 503, 50003),
            // It is the broker's own login at another node that has failed, not the caller's.
            (ClientError.loginFailed(address: "b", reason: ""), 503, 50003),
            (Errno.noSpace, 500, 500),
        ]
        for (error, status, code) in cases {
            #expect(
                [ApiError(error).status, ProxyError(error).code] == [status, code],
                "\(error)")
        }
    }

    @Test func `the body of an error has Kafka's code and advice`() {
        let expected =
            #"{"error":{"status":409,"message":"topic t: the broker refuses this (TOPIC_ALREADY_EXISTS)","#
            + #""advice":"Choose another name.","code":"TOPIC_ALREADY_EXISTS","position":null}}"#
        #expect(ApiError(refused(.topicAlreadyExists)).json.text == expected)
    }
}
