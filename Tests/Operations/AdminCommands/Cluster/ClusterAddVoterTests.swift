import Administration
import Encoding
import KafkaClient
import KafkaProtocol
import Syscalls
import Testing
import UserInput

@testable import AdminCommands
@testable import Commands

struct ClusterAddVoterTests {
    @Test func `an endpoint has a listener and an address`() throws {
        let endpoint = try VoterAddress("CONTROLLER://[::1]:9093")
        #expect(endpoint.listener == "CONTROLLER")
        #expect(endpoint.address == BootstrapAddress(host: "::1", port: 9093))
    }

    @Test(arguments: ["", "node4:9093", "://node4:9093", "CONTROLLER://", "CONTROLLER://node4:x"])
    func `anything else is a mistake of usage`(text: String) {
        #expect(throws: InputError.self) { try VoterAddress(text) }
    }

    @Test func `an endpoint belongs to one node`() {
        let arguments = ["cluster", "add-voter", "4", "5", "--endpoint", "A://b:1"]
        #expect(throws: (any Error).self) { try Root.parsed(arguments) }
    }

    @Test func `an error of the quorum comes with the next step`() {
        let refusal = ClientError.refused(.duplicateVoter, subject: "node 4", message: "Taken.")
        #expect(
            throws: Failure(
                "node 4: Taken. (DUPLICATE_VOTER)",
                advice: VoterFailure.advice(for: .duplicateVoter, 4))
        ) { try VoterFailure.explained(4) { () throws(ClientError) in throw refusal } }
    }
}
