quorate_room(status
  HEADERS cluster_status.h complaint.h conditions.h encryption_status.h member_status.h operation.h planned_downtime.h
    warnings.h
  SOURCES cluster_status.cc complaint.cc conditions.cc encryption_status.cc member_status.cc operation.cc
    planned_downtime.cc warnings.cc
  USES base operator_api operator_plan)
