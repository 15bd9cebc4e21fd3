import ClusterBroker
import ClusterGroups
import ClusterShares

extension RequestContext {
    /// As ``namedGroup(_:)``, while the cluster has share groups.
    func shareGroups(of groupID: String) throws(GroupError) -> OffsetsPartition {
        guard image.hasShareGroups else { throw .unsupportedVersion }
        return try namedGroup(groupID)
    }

    /// The sentence that comes with the refusal of a share group, as in Kafka.
    func message(of error: GroupError, aboutShareGroup id: String) -> String? {
        switch error {
        case .groupNotFound:
            (try? groups(of: id).contains(id)) == true
                ? "Group \(id) is not a share group." : "Group \(id) not found."
        case .notEmpty: "The group is not empty."
        case .memoryFull: "The memory for groups is full (strom.memory.state.bytes)."
        case .unsupportedVersion: "Share groups need share.version 1. Run `strom cluster upgrade`."
        default: nil
        }
    }

    /// Runs a command on a share group; `respond` gets the answers of the share coordinators.
    func run<Response: CodedResponse>(
        _ command: ShareGroupCommand, onShareGroup id: String,
        startOffsets: [SharePartitionKey: Int64] = [:],
        respond: @escaping ([SharePartitionKey: ShareStateAnswer]) -> Response
    ) -> Outcome {
        AwaitedAnswer<ShareGroupDriver.Results>.outcome(
            in: self, within: broker.shareGroups.timeoutMs
        ) { answer in
            do throws(GroupError) {
                let partition = try shareGroups(of: id)
                broker.shareGroups.run(command, of: id, in: partition, startOffsets: startOffsets) {
                    answer.give($0)
                }
            } catch {
                answer.give(.failure(error))
            }
        } reply: { results in
            switch results ?? .failure(.notAvailable) {
            case .success(let answers): return reply(respond(answers))
            case .failure(let error):
                var response = Response(error.code)
                response.errorMessage = message(of: error, aboutShareGroup: id)
                return reply(response)
            }
        }
    }
}
