import UserInput
import Administration
import Commands
import KafkaClient

extension LakeClient {
    /// A client for a command about topics; nil at the controllers, which do not answer for tables.
    init?(beside client: KafkaClient) throws {
        guard try !client.isAtControllers() else { return nil }
        self.init(client, timeoutMs: client.answerTimeoutMs, lateAdvice: "")
    }

    /// A client that waits for one answer as long as --timeout says.
    init(_ options: ClientOptions) throws {
        let client = try options.client()
        // One attempt gets the whole timeout, because a retry would restart the work on the broker.
        client.answerTimeoutMs = Int32(options.timeout.milliseconds)
        self.init(
            client, timeoutMs: client.answerTimeoutMs,
            lateAdvice: "--timeout DURATION waits longer.")
    }
}
