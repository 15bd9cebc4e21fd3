import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Syscalls

/// CreatePartitions (key 37): adds partitions to topics (KIP-195).
///
/// - v3: refuses what goes beyond a quota (KIP-599)
package enum CreatePartitions: Api {
    package static let key = ApiKey.createPartitions
    package static let versions: ClosedRange<Int16> = 0...3

    package static func isForController(_ request: CreatePartitionsRequest) -> Bool { true }

    typealias Entry = CreatePartitionsResponse.Results

    package static func begin(
        _ request: CreatePartitionsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let tables: [TopicImage] = Set(request.topics.map(\.name)).sorted().compactMap {
            context.image.topics[$0]
        }
        .filter(\.definition.isCreatedTable)
        guard !tables.isEmpty else { return grow(request, empty: [], context) }
        // A table with a primary key may grow only while it has no rows, which the controller cannot see.
        let answer: Answer<Set<String>> = Answer(to: context.loop)
        context.broker.core.findEmpty(tables, timeoutMs: EmptyTopics.timeoutMs, then: answer.give)
        let awaited: EmptyTopics = EmptyTopics(
            answer: answer,
            deadline: context.loop.now.advanced(byMilliseconds: EmptyTopics.timeoutMs))
        return .wait(
            DelayedWrite(after: awaited) { empty, _ in grow(request, empty: empty, context) })
    }

    private struct EmptyTopics: Prerequisite {
        let answer: Answer<Set<String>>
        let deadline: Instant

        /// The leaders answer at once, and clients wait much longer.
        static let timeoutMs: Int64 = 5000

        var watched: [ObjectIdentifier] { [ObjectIdentifier(answer)] }

        func proceed(in loop: LoopContext) -> Set<String>? {
            answer.current ?? (loop.isDue(deadline) ? [] : nil)
        }
    }

    private static func grow(
        _ request: CreatePartitionsRequest, empty: Set<String>, _ context: RequestContext
    ) -> Outcome {
        var response = CreatePartitionsResponse()
        var context = context
        do throws(ClusterError) {
            let decision = try context.broker.controller.createPartitions(
                request.topics.map { Controller.Growth($0, isEmpty: empty.contains($0.name)) },
                validateOnly: request.validateOnly,
                within: context.allowance(strictFrom: 3), now: context.loop.wallTime)
            context.charge(decision.allowance)
            response.results = decision.value.map { entry($0.name, $0.error) }
            var late = response
            for index in late.results.indices where late.results[index].errorCode == 0 {
                late.results[index].errorCode = ErrorCode.requestTimedOut.rawValue
            }
            return AwaitedImage.outcome(
                response, at: decision.offset, late: late, in: context)
        } catch {
            response.results = request.topics.map { entry($0.name, error) }
            return .reply(context.reply(response))
        }
    }

    private static func entry(_ name: String, _ error: ClusterError?) -> Entry {
        Entry(name: name, errorCode: (error?.code ?? .none).rawValue, errorMessage: error?.message)
    }
}

extension Controller.Growth {
    fileprivate init(_ topic: CreatePartitionsRequest.Topics, isEmpty: Bool) {
        self.init(
            name: topic.name, count: topic.count,
            assignments: topic.assignments?.map(\.brokerIds))
        self.isEmpty = isEmpty
    }
}
