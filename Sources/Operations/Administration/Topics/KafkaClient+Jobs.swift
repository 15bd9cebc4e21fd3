import ClusterMetadata
package import KafkaClient
import KafkaMessages

extension KafkaClient {
    /// Resumes the paused jobs of a topic, and returns their names.
    ///
    /// Below ``JobTrap/clusterLevel`` each broker pauses jobs for itself, so all that know the request are asked.
    package func resumeJobs(of topic: String, onlyValidating: Bool) throws(ClientError) -> [String]
    {
        let request: ControlJobsRequest = .init(resumedTopic: topic, validateOnly: onlyValidating)
        func jobs(in response: ControlJobsResponse) throws(ClientError) -> [String] {
            try check(response.errorCode, "topic \(topic)", nil)
            return response.resumedJobs
        }
        let level: Int16? = try features().first { $0.name == SupportedFeature.clusterVersion }?
            .finalized
        guard level ?? 0 < JobTrap.clusterLevel else {
            return try retrying { () throws(ClientError) in try jobs(in: ask(request)) }
        }
        var resumed: Set<String> = []
        for (_, probe) in try answeringBrokers() where probe.offers(ControlJobsRequest.self) {
            resumed.formUnion(try jobs(in: probe.ask(request)))
        }
        return resumed.sorted()
    }
}
