import ClusterBroker
import ClusterGroups
import ClusterShares

extension RequestContext {
    /// As ``namedGroup(_:)``, while the cluster has share groups.
    func shareGroups(of groupID: String) throws(GroupError) -> OffsetsPartition {
        guard image.hasShareGroups else { throw .unsupportedVersion }
        return try namedGroup(groupID)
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
                response.errorMessage = error.shareSentence
                return reply(response)
            }
        }
    }
}
