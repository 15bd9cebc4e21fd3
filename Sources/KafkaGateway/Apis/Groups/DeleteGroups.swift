import ClusterBroker
import ClusterCoordination
import ClusterGroups
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// DeleteGroups (key 42): removes empty groups with their offsets (KIP-229).
///
/// The state of share groups is deleted first; a group that keeps some of it stays, and its client tries again.
///
/// - v3: a message for each group, which only the errors of Kafka's plug-ins need (KIP-1331)
package enum DeleteGroups: Api {
    package static let key = ApiKey.deleteGroups
    package static let versions: ClosedRange<Int16> = 0...3

    package static func begin(
        _ request: DeleteGroupsRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let ids = mentionedOnce(request.groupsNames)
        let shares: [(id: String, partition: OffsetsPartition)] = ids.compactMap { id in
            guard let partition = try? context.groups(of: id),
                (try? partition.shareGroup(id)) != nil
            else { return nil }
            return (id, partition)
        }
        guard !shares.isEmpty else { return delete(ids, context) }
        let driver = context.broker.shareGroups
        let answer = Answer<Bool>(to: context.loop)
        let gathering = ResponseCollector<Bool>(count: shares.count) { _ in answer.give(true) }
        for (place, share) in shares.enumerated() {
            driver.run(.delete(nil), of: share.id, in: share.partition) { _ in
                gathering.give(true, at: place)
            }
        }
        guard answer.current == nil else { return delete(ids, context) }
        let awaited = DeletedState(
            answer: answer, deadline: context.loop.now.advanced(byMilliseconds: driver.timeoutMs))
        return .wait(DelayedWrite(after: awaited) { _, _ in delete(ids, context) })
    }

    private struct DeletedState: Prerequisite {
        let answer: Answer<Bool>
        let deadline: Instant

        var watched: [ObjectIdentifier] { [ObjectIdentifier(answer)] }

        func proceed(in loop: LoopContext) -> Bool? {
            loop.isDue(deadline) ? false : answer.current
        }
    }

    private static func delete(_ ids: [String], _ context: RequestContext) -> Outcome {
        var response = DeleteGroupsResponse()
        var goals: [CommitGoal] = []
        response.results = ids.map { id in
            var row: DeleteGroupsResponse.Results = .init(groupId: id)
            do throws(GroupError) {
                let partition = try context.groups(of: id)
                if !context.image.hasShareGroups, (try? partition.shareGroup(id)) != nil {
                    throw .unsupportedVersion
                }
                context.broker.groupDriver.endDueSessions(
                    in: partition, now: context.loop.now, wallTime: context.loop.wallTime)
                let goal = try partition.delete(id, wallTime: context.loop.wallTime).goal
                goals.append(partition.goal(goal))
            } catch {
                row.errorCode = error.code.rawValue
            }
            return row
        }
        var late = response
        for row in late.results.indices where late.results[row].errorCode == 0 {
            late.results[row].errorCode = ErrorCode.coordinatorNotAvailable.rawValue
        }
        return AwaitedRecords.outcome(response, after: goals, late: late, context)
    }
}
