package import KafkaGateway
import Security

extension ApiTable {
    /// Every API that a broker answers: those of the gateway, and those that pass a request on to a service.
    ///
    /// The latter are in a target of their own, so that a change to a service does not rebuild the gateway.
    package static let withServices = answered.adding([
        Row(ControlMirror.self, needs: [.read(.topic), .clusterAction]),
        Row(PushTelemetry.self, needs: []),
        Row(ReportLoad.self, needs: [.clusterAction]),
        Row(DescribeBalance.self, needs: [.describe(.cluster)]),
        Row(LookUpKeys.self, needs: [.read(.topic), .clusterAction]),
        Row(DescribeTable.self, needs: [.read(.topic), .clusterAction]),
        Row(ReadSource.self, needs: [.clusterAction]),
        Row(ControlTable.self, needs: [.describe(.topic), .alter(.topic), .clusterAction]),
        Row(ControlSwitch.self, needs: [.describe(.cluster), .clusterAction]),
        Row(AskRegistry.self, needs: [.clusterAction]),
        Row(
            AskLake.self,
            needs: [
                .describe(.topic), .read(.topic), .alter(.topic), .delete(.topic), .clusterAction,
            ]),
    ])
}
